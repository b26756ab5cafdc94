import type uPlot from "uplot";

/** The colours of the present theme, and the look that all axes share. */
export function themeNow() {
  const style = getComputedStyle(document.documentElement);
  const colour = (variable: string) => style.getPropertyValue(variable).trim();
  const grid = { stroke: colour("--line"), width: 1 };
  return { colour, axis: { stroke: colour("--muted"), grid, ticks: { show: false }, font: "11px system-ui" } };
}

/** Draws a plot, keeps it as wide as its place, and draws it anew for another theme. The result removes it. */
export function keepDrawn(place: HTMLElement, height: number, draw: () => uPlot): () => void {
  let plot = draw();
  const size = new ResizeObserver(() => plot.setSize({ width: place.clientWidth, height }));
  size.observe(place);
  const theme = new MutationObserver(() => {
    plot.destroy();
    plot = draw();
  });
  theme.observe(document.documentElement, { attributeFilter: ["data-theme"] });
  return () => {
    size.disconnect();
    theme.disconnect();
    plot.destroy();
  };
}
