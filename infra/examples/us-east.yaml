# One region of three on one machine. Start it: Lepton.Silo us-east.yaml   (or only read it: --check)
region: us-east
dataFolder: data/us-east            # relative to this file; rows, artifacts and logs lie here
siloPort: 11111                    # among the silos of the region

# All regions as the others reach them. The own entry says where this silo's gateway and REST API listen: keep the list the same in all files.
fleet:
  - {region: us-east, gateway: "127.0.0.1:30001", http: "http://127.0.0.1:8080/"}
  - {region: eu-west, gateway: "127.0.0.1:30002", http: "http://127.0.0.1:8081/"}
  - {region: ap-south, gateway: "127.0.0.1:30003", http: "http://127.0.0.1:8082/"}

# Everything below may be left out; these are the defaults. All regions should agree on the times.
times:
  nodeLease: 15s                   # right of an agent to run its tasks unheard
  heartbeatEvery: 1s
  leaseMargin: 5s                  # clock drift and time of flight, before a node is declared lost
  delegationLease: 60s             # right of a region to run another's tasks unheard
  outageLease: 1h                  # how long running work continues after a graceful shutdown
  regionBeatEvery: 1s
limits:
  storeQueue: 8192                 # writes that wait for the disk; beyond, callers are told "busy"
  artifactBytes: 1TiB              # of one artifact
  logBytesPerAttempt: 2GiB
  inbox: 10000                     # messages one machine of the region holds unhandled
  assignmentsPerPass: 2000
planning:
  standbyNodes: 0                  # empty nodes held free for tasks that lost their place
  standbyPercent: 0                # the same as percent of the ready nodes; the larger of both counts
  repairPercent: 20                # of the nodes, and of the devices, that may be out when the region empties a node for a repair
  minimumRun: 1m                   # not preempted before; doubled each time a task was preempted
  reserveAfter: 10s                # of waiting; then capacity is reserved, and others start only in front of it
  reservations: 16                 # tasks and gangs that have capacity reserved at the same time; 0: none
  loadWeight: 1                    # of other regions with capacity: how much their free share counts,
  priceWeight: 0                   # what a task costs there by the hour (their prices below),
  latencyWeight: 0                 # and the round trip there (links below); the data comes first
rebalancing:                       # running work that is better off in another region
  mode: propose                    # off; propose: lepton apply applies a plan; automatic
  every: 5m                        # between two looks
  margin: 2                        # what a move must gain, as a multiple of what it costs
  threshold: 30m                   # time that a plan must gain to be applied automatically
  lambda: 1m                       # weight of (utilisation - target)^2 in each pool
  targetUtilisation: 0.85
  movesPerHour: 100
  movesPerJob: 3                   # in a day
  minimumRun: 10m                  # what began or moved later than that stays
  nearlyDone: 15m                  # what ends sooner stays
  within: propose                  # moves to other nodes of this region: off; propose: explain says what would help; automatic
retention:                         # jobs, their files and their logs stay until somebody deletes them
  # jobs: 90d                      # delete jobs so long after their end
  # artifactBytes: 2TiB            # beyond this, delete working files, and then outputs, of the oldest jobs
  artifacts: 7d                    # copies, and uploads that no job names
  audit: 90d                       # who did what
  auditEntries: 200000
  sweepEvery: 10m
# signIn:                          # callers show API keys; left out: only root and the silo's user are served
#   required: true
log: error                         # error, warning, information, debug

# A fleet entry may carry labels for placement.residency of jobs, the same in all files: {region: eu-west, ..., residency: [eu, gdpr]}
# prices:                          # USD per hour; left out: built-in ones for us-east, eu-west and ap-south, none for others
#   - {item: cpu, usdPerHour: 0.05, spotUsdPerHour: 0.02}
# links:                           # to every other region
#   - {to: eu-west, roundTripMs: 85, megabitPerSecond: 5000, egressUsdPerGb: 0.02}
# queues:                          # cpu in cores, memory in GiB, devices by kind (gpu) or model; left out: one queue, default, without limits
#   - {name: lab}                  # a cohort: named as a parent
#   - {name: nlp, parent: lab, weight: 2, quotas: [{kind: cpu, nominal: 64, borrowLimit: 32, lendLimit: 16}], reclaim: any, preempt: lowerPriority}
#     # reclaim: whom it may preempt to get its quota back: any, lowerPriority, never; preempt: whom of its own: lowerPriority, never
#     # idle: {action: requeue, after: 30m}   work whose devices do nothing for so long: show, warn (an event), requeue
#   - {name: default, parent: lab}
