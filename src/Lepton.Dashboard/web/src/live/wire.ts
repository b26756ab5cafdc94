import type { Schemas } from "../../../obj/api";

/**
 * Answers of the REST API under the names of the pages. Their fields come from the API's own description, which the build
 * reads; infra/docs/reference/api.md explains them.
 */

/** What the server always sends, though its description leaves it open. */
type Sure<T, K extends keyof T> = T & Required<Pick<T, K>>;

export type Missing = Schemas["MissingRegion"];
export type WorkProgress = Schemas["WorkProgress"];

export interface Page<T> {
  items: T[];
  nextCursor?: string;
  total: number;
  totalIsMinimum?: boolean;
  truncated: boolean;
  missing?: Missing[];
}

export type Problem = Schemas["Problem"];
/** One of several errors of a text, with its place. */
export type Fault = Schemas["ProblemError"];
export type Amount = Schemas["ResourceAmount"];
export type Demand = Schemas["TaskDemand"];

export type Region = Sure<Schemas["RegionDetail"], "devices">;
/** How one region stands with another. */
export type RegionLink = Schemas["RegionLink"];
/** Who holds the buddy jobs of a region. */
export type Holding = Schemas["HoldingDetail"];
export type DevicePool = Schemas["DevicePoolDetail"];
export type Device = Schemas["DeviceDetail"];
export type Node = Sure<Schemas["NodeDetail"], "isolation" | "labels" | "taints"> & { devices: Device[] };
/** A device in a list, with its place and those who hold it. */
export type DeviceItem = Schemas["DeviceItem"];

export type Task = Schemas["TaskSummary"];
export type TaskDevices = Schemas["TaskDevices"];
export type TaskDetail = Schemas["TaskDetail"];
export type Attempt = Schemas["TaskAttempt"];
export type Explanation = Schemas["TaskExplanation"];
export type TaskSeries = Schemas["TaskSeries"];
export type MetricSeries = Schemas["MetricSeries"];

export type Job = Schemas["JobSummary"];
export type DeletedJob = Schemas["DeletedJob"];
export type DeletionReport = Schemas["DeletionReport"];
export type JobDetail = Schemas["JobDetail"];
export type MapProgress = Schemas["MapProgress"];
export type Goodput = Schemas["JobGoodput"];
export type Incident = NonNullable<JobDetail["incidents"]>[number];
export type Accepted = Schemas["SubmitAccepted"];
export type Comparison = Schemas["TaskComparison"];
export type ComparedRun = Schemas["ComparedTask"];

/** What would become of a spec, were it submitted now. */
export type Outlook = Schemas["SubmitOutlook"];
export type GroupOutlook = Schemas["TasksOutlook"];
/** What one region could offer. */
export type Candidate = Schemas["RegionCandidate"];

export type Schedule = Schemas["ScheduleDetail"];
export type Service = Schemas["ServiceDetail"];
export type ServiceRegion = Schemas["ServiceRegion"];
export type ServiceTraffic = Schemas["ServiceTraffic"];

export type Queue = Schemas["QueueDetail"];
export type QueueAmount = Schemas["QueueAmount"];
export type QueueChange = Schemas["QueueChange"];
export type Pool = Schemas["PoolDetail"];
export type CostReport = Schemas["CostReport"];
export type CostItem = Schemas["CostItem"];
export type Feedback = Schemas["Feedback"];

export type Rebalancing = Schemas["RebalancingDetail"] & { ready: string[]; mode: "off" | "propose" | "automatic" };
export type Plan = Schemas["PlanDetail"];
export type Pass = Schemas["PassDetail"];
export type Objective = Schemas["PlanObjective"];
export type PlanPool = Schemas["PlanPool"];
export type WorldFigures = Schemas["WorldFigures"];

export type QueueTotals = Schemas["QueueTotals"];
export type DataSet = Schemas["DataSet"];
export type StorageReport = Schemas["StorageReport"];
export type StorageUse = Schemas["StorageUse"];
export type Timeline = Schemas["FleetTimeline"];
export type TimelineJob = Schemas["TimelineJob"];
export type History = Schemas["FleetHistory"];
export type FleetEvent = Schemas["FleetEvent"];
export type Silo = Schemas["SiloDetail"];

export type Json = string | number | boolean | null | Json[] | { [name: string]: Json };
export type Grain = Omit<Schemas["GrainDetail"], "stored" | "memory"> & { stored?: Json; memory?: Json };
export type GrainGraph = Schemas["GrainGraph"];
export type GrainTable = Schemas["GrainTable"];
export type GrainCell = Schemas["GrainCell"];

/** All that the pages watch at once: the first message of a watch. */
export type Fleet = Omit<Schemas["WatchSnapshot"], "regions" | "nodes"> & { regions: Region[]; nodes: Node[] };
/** What has changed since the message before. */
export type FleetDelta = Omit<Schemas["WatchDelta"], "regions" | "nodes"> & { regions?: Region[]; nodes?: Node[] };
