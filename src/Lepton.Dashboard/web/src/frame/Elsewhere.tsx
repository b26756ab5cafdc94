import { useEffect, useState } from "react";
import { answers, type OtherRegion, otherRegions } from "../live/regions";

const probeEveryMs = 5_000;

/** Links to this page at the regions that answer. It never leaves by itself: the person may be typing. */
export function Elsewhere() {
  const [living, setLiving] = useState<OtherRegion[]>();
  useEffect(() => {
    let isShown = true;
    const probe = async () => {
      if (document.hidden) return;
      const regions = otherRegions();
      const results = await Promise.all(regions.map(answers));
      if (isShown) setLiving(regions.filter((_, index) => results[index]));
    };
    void probe();
    const timer = setInterval(() => void probe(), probeEveryMs);
    return () => {
      isShown = false;
      clearInterval(timer);
    };
  }, []);
  if (!living || otherRegions().length === 0) return null;
  // A probe also fails where the browser does not trust the certificate yet, so the links are still worth a try.
  const regions = living.length > 0 ? living : otherRegions();
  return (
    <>
      {living.length > 0 ? " Open it in a region that answers: " : " No other region was reached. You can try: "}
      {regions.map(({ name, origin }, index) => (
        <span key={name}>
          {index > 0 && ", "}
          <a href={origin + location.pathname + location.search + location.hash}>{name}</a>
        </span>
      ))}
    </>
  );
}
