import { useEffect, useState } from "react";
import { api, ask } from "../live/ask";

interface Me {
  name: string;
  team: string;
  role: string;
  /** Absent: nobody signs in to this server. */
  key?: string;
}

/** Whom the server takes this browser for; undefined while nobody is signed in. */
export function useMe(): Me | undefined {
  const [me, setMe] = useState<Me>();
  useEffect(() => {
    const stop = new AbortController();
    ask<Me>(`${api}/me`, stop.signal).then(setMe, () => undefined);
    return () => stop.abort();
  }, []);
  return me?.key ? me : undefined;
}

/** The name of who is signed in, and the way out. */
export function Me() {
  const me = useMe();
  if (!me) return null;
  const leave = async () => {
    await fetch("/sign-out", { method: "POST" });
    location.assign("/sign-in");
  };
  return (
    <button type="button" title={`${me.name}: ${me.role} of team ${me.team}`} onClick={() => void leave()}>
      Sign out {me.name}
    </button>
  );
}
