import { lazy, Suspense, useEffect } from "react";
import { usePath } from "./frame/address";
import { Frame } from "./frame/Frame";
import { Compare } from "./pages/Compare";
import { Cost } from "./pages/Cost";
import { DataSets } from "./pages/DataSets";
import { Events } from "./pages/Events";
import { Grains } from "./pages/Grains";
import { JobPage } from "./pages/JobPage";
import { Jobs } from "./pages/Jobs";
import { Overview } from "./pages/Overview";
import { PlanPage } from "./pages/PlanPage";
import { Pools } from "./pages/Pools";
import { Predictions } from "./pages/Predictions";
import { Queues } from "./pages/Queues";
import { Rebalancing } from "./pages/Rebalancing";
import { SchedulePage } from "./pages/SchedulePage";
import { Schedules } from "./pages/Schedules";
import { ServicePage } from "./pages/ServicePage";
import { Services } from "./pages/Services";
import { Silos } from "./pages/Silos";
import { Storage } from "./pages/Storage";
import { TaskPage } from "./pages/TaskPage";
import { Tasks } from "./pages/Tasks";
import { Topology } from "./pages/Topology";
import { TimelinePage } from "./timeline/TimelinePage";

/** The editor is heavy, so it comes only to those who write. */
const Submit = lazy(() => import("./pages/Submit"));

/** Which page an address shows. The server knows the same addresses: LeptonDashboard.cs. */
function pageOf(path: string) {
  const [place = "", ...rest] = path.slice(1).split("/").map(decodeURIComponent);
  const id = rest.join("/");
  switch (place) {
    case "topology":
      return { title: "Topology", page: <Topology /> };
    case "timeline":
      return { title: "Timeline", page: <TimelinePage /> };
    case "datasets":
      return { title: "Data", page: <DataSets /> };
    case "storage":
      return { title: "Storage", page: <Storage /> };
    case "pools":
      return { title: "Pools", page: <Pools /> };
    case "submit":
      return { title: "Submit a job", page: <Submit /> };
    case "jobs":
      return id ? { title: id, page: <JobPage key={id} id={id} /> } : { title: "Jobs", page: <Jobs /> };
    case "tasks":
      return id ? { title: id, page: <TaskPage key={id} id={id} /> } : { title: "Tasks", page: <Tasks /> };
    case "schedules":
      return { title: "Schedules", page: id ? <SchedulePage key={id} id={id} /> : <Schedules /> };
    case "services":
      return { title: "Services", page: <Services /> };
    // The paths below /services belong to the proxy.
    case "service":
      return { title: id, page: <ServicePage key={id} team={rest[0] ?? ""} name={rest[1] ?? ""} /> };
    case "compare":
      return { title: "Compare", page: <Compare key={id} job={id} /> };
    case "queues":
      return { title: "Queues", page: <Queues /> };
    case "rebalancing":
      return id ? { title: `Plan ${id}`, page: <PlanPage key={id} number={id} /> } : { title: "Rebalancing", page: <Rebalancing /> };
    case "cost":
      return { title: "Cost", page: <Cost /> };
    case "feedback":
      return { title: "Estimates", page: <Predictions /> };
    case "events":
      return { title: "Events", page: <Events /> };
    case "silos":
      return { title: "Silos and health", page: <Silos /> };
    case "grains":
      return { title: "Grain inspector", page: <Grains kind={rest[0]} name={rest.slice(1).join("/")} /> };
    default:
      return { title: "Overview", page: <Overview /> };
  }
}

export function App() {
  const { title, page } = pageOf(usePath());
  useEffect(() => {
    document.title = `${title} · Lepton`;
  }, [title]);
  return (
    <Frame>
      <Suspense fallback={<div className="skeleton">Loading the page …</div>}>{page}</Suspense>
    </Frame>
  );
}
