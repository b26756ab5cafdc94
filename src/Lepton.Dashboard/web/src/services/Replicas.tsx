import { Link } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Page, Service } from "../live/wire";
import { pageOf } from "./names";

/** Lists of jobs and tasks show one row for all replicas of a service. */
export function useReplicas() {
  const services = useLive<Page<Service>>(`${api}/services`, 5000).data?.items ?? [];
  return {
    services: services.filter((service) => service.desired > 0),
    /** The filter that leaves the replicas out. */
    without: services.length > 0 ? "-label:lepton.dev/service=*" : "",
  };
}

export const regionsOf = ({ regions }: Service) =>
  regions.flatMap(({ region, desired }) => (desired ? [region] : [])).join(", ");

export const ServiceName = ({ service }: { service: Service }) => (
  <>
    <Link href={pageOf(service)}>{service.name}</Link> <span className="tag">service</span>
  </>
);
