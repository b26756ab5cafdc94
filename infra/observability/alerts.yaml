# Rules for Prometheus. The metrics: infra/docs/operate/monitoring.md.
# What happens when something breaks: infra/docs/concepts/failures.md.
groups:
  - name: lepton
    rules:
      - alert: LeptonStoreFailing
        expr: max by (region) (lepton_store_failing) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.region }} cannot write to its store."
          description: "It takes no jobs and starts nothing. Its disk may be full. Run `lepton doctor` to check the store."
      - alert: LeptonDiskFull
        expr: max by (region) (lepton_disk_full) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.region }} holds new work, because its disk is nearly full."
          description: "`lepton storage` shows who stores most, and `lepton delete` frees space."
      - alert: LeptonDiskFilling
        expr: >-
          min by (region) (lepton_disk_free_bytes / lepton_disk_hold_bytes) < 3
          unless on (region) lepton_disk_full == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.region }} is filling."
          description: "The region will hold new work when it is nearly full. `lepton storage` shows who stores most."
      - alert: LeptonSchedulerFailed
        expr: max by (region, machine, exception, place) (lepton_scheduler_failures) > 0
        labels: { severity: warning }
        annotations:
          summary: "A {{ $labels.machine }} state machine of {{ $labels.region }} has failed."
          description: "{{ $labels.exception }} in {{ $labels.place }}. The silo's log has the stack trace."
      - alert: LeptonRegionDegraded
        expr: max by (region) (lepton_region_degraded) == 1 unless on (region) lepton_store_failing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The scheduler of {{ $labels.region }} keeps failing."
          description: "Work may not start there. `lepton doctor` names the exception and its place."
      - alert: LeptonSiloDown
        expr: up{job=~"lepton.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          description: "This rule covers scrape jobs whose names begin with lepton."
      - alert: LeptonRegionSilent
        expr: count by (peer) (lepton_peer_silent == 1) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} regions do not hear {{ $labels.peer }}."
          description: "Its plain jobs cannot be reached, and it gets no work. Check its silo and the network."
      - alert: LeptonLostRegionRentsMachines
        expr: max by (peer) (lepton_peer_rent_usd_per_hour > 0 and on (region, peer) lepton_peer_silent == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The silent region {{ $labels.peer }} had rented machines for ${{ $value }} an hour."
          description: "Nobody else ends them. Start the region, or terminate them at the provider."
      - alert: LeptonScheduleFailing
        expr: max by (team, schedule, reason) (lepton_schedule_failing) == 1
        labels: { severity: warning }
        annotations:
          summary: "A job of schedule {{ $labels.team }}/{{ $labels.schedule }} was {{ $labels.reason }}."
          description: "`lepton schedule status` says why."
      - alert: LeptonKeyExpiring
        expr: min by (team, key) (lepton_key_expiry_seconds) < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "API key {{ $labels.key }} is in use, and has less than 14 days left."
          description: "Give its user a new key with `lepton key rotate`, and then revoke this one."
      - alert: LeptonBuddyJobsNotServed
        expr: max by (home) (lepton_buddy_serving) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No region serves the buddy jobs of {{ $labels.home }}."
          description: "No takeover has come. `lepton region takeover` says why, and what forcing one would lose."
      - alert: LeptonBuddyJobsInOneRegion
        expr: max by (home, region) (lepton_buddy_alone) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ $labels.region }} has the buddy jobs of {{ $labels.home }}."
          description: "They are lost if that region is. `lepton regions` says why they have no buddy."
      - alert: LeptonBuddyCopyBehind
        expr: max by (home) (lepton_buddy_lag_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The copy of the buddy jobs of {{ $labels.home }} is {{ $value }} s behind."
          description: "A takeover would resume from older checkpoints. Check the link to the buddy, and its disk."
      - alert: LeptonStandInHoldsJobs
        expr: max by (home, region) (lepton_buddy_awaiting_home) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.region }} has taken the buddy jobs of {{ $labels.home }} over."
          description: "They go home when that region is back. If it is lost for good, build it anew or remove it."
      - alert: LeptonServiceLacksReplicas
        expr: max by (region, team, service) (lepton_service_replicas_desired - lepton_service_replicas_ready) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.team }}/{{ $labels.service }} lacks {{ $value }} replicas in {{ $labels.region }}."
          description: "They find no capacity, or do not get ready. Run `lepton service status`."
      - alert: LeptonServiceFailing
        expr: max by (region, team, service) (lepton_service_failures) >= 3
        labels: { severity: critical }
        annotations:
          summary: "Replicas of {{ $labels.team }}/{{ $labels.service }} keep failing in {{ $labels.region }}."
          description: "`lepton service status` says why the last one failed."
      - alert: LeptonServiceRequestsFail
        expr: >-
          sum by (team, service) (rate(lepton_service_latency_seconds_count{outcome=~"error|refused"}[5m]))
          / sum by (team, service) (rate(lepton_service_latency_seconds_count[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "More than 5 % of the requests for {{ $labels.team }}/{{ $labels.service }} fail or are refused."
          description: "Run `lepton service status`. Refusals need more replicas, and errors the replicas' logs."
      - alert: LeptonCertificateNotRenewed
        expr: min by (region) (lepton_certificate_renewal_seconds) < 0
        for: 2h
        labels: { severity: critical }
        annotations:
          summary: "The renewal of the certificate of {{ $labels.region }} is overdue."
          description: "When it expires, no machine reaches the region. `lepton doctor` says how long is left."
      - alert: LeptonNobodyHoldsAuthority
        expr: max(lepton_authority_held) == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "No running region holds the certificate authority."
          description: "No region's certificate is renewed. Start one that holds it, or run `lepton authority import`."
      - alert: LeptonNobodyCoordinates
        expr: sum(lepton_coordinator_leads) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "No region coordinates the others."
          description: "Running work stays where it is; everything else continues. A majority of the voters may be unreachable."
      - alert: LeptonMostNodesSilent
        expr: max by (region) (lepton_nodes_awaited) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.region }} fell silent at once."
          description: "Their tasks are paused and not replaced, for times.outageLease. Check the region's network."
      - alert: LeptonNodesLost
        expr: sum by (region) (lepton_nodes{state="Lost"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.region }} are lost."
          description: "Their tasks continue elsewhere. `lepton nodes` names them."
      - alert: LeptonNodesUnhealthy
        expr: max by (region, condition) (lepton_nodes_unhealthy) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.region }} have the condition {{ $labels.condition }}."
          description: "`lepton nodes` says what is wrong. They return by themselves when it is fixed."
      - alert: LeptonDevicesUnhealthy
        expr: sum by (region, model) (lepton_devices{state="unhealthy"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} {{ $labels.model }} of {{ $labels.region }} get no new work."
          description: "GET /api/v1/devices?filter=use:broken says why."
      - alert: LeptonTasksThatNeverStart
        expr: sum by (region, queue) (lepton_queue_waiting{reason=~"Unsatisfiable|Misconfigured|ResidencyForbids"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} tasks of queue {{ $labels.queue }} in {{ $labels.region }} cannot start as things are."
          description: "`lepton explain TASK` says what would help."
      - alert: LeptonLongWaits
        expr: histogram_quantile(0.95, sum by (le, region) (rate(lepton_task_wait_seconds_bucket[30m]))) > 3600
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "One in twenty tasks of {{ $labels.region }} waits for more than an hour."
          description: "The Queues page of the dashboard shows who waits and who holds what."
      - alert: LeptonRunsFail
        expr: >-
          sum by (region) (rate(lepton_runs_ended_total{cause!~"Completed|Cancelled|Preempted|Migrated|Superseded|NotStarted"}[15m]))
          / sum by (region) (rate(lepton_runs_ended_total[15m])) > 0.5
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "More than half of the attempts in {{ $labels.region }} fail."
          description: "GET /api/v1/events?filter=level:warning,error shows which and why."
      - alert: LeptonBudgetNearlyUsed
        expr: lepton_budget_used_percent >= 90
        labels: { severity: warning }
        annotations:
          summary: "Team {{ $labels.team }} has spent {{ $value }} % of its monthly budget in {{ $labels.region }}."
          description: "lepton cost shows what is left, and lepton region apply changes the budget."
      - alert: LeptonPoolProviderFailing
        expr: max by (region, pool) (lepton_pool_provider_failing) == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Calls to the provider of pool {{ $labels.pool }} in {{ $labels.region }} fail."
          description: "Machines may be neither launched nor terminated. `lepton pools` shows the provider's message."
      - alert: LeptonPoolNotListed
        expr: max by (region, pool) (lepton_pool_list_age_seconds) > 1800
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The machines of pool {{ $labels.pool }} in {{ $labels.region }} were not listed for 30 minutes."
          description: "Leaked and vanished machines go unnoticed. Run `lepton pools`, and check the provider's console."
      - alert: LeptonPoolPaused
        expr: max by (region, pool) (lepton_pool_paused) == 1
        labels: { severity: warning }
        annotations:
          summary: "Pool {{ $labels.pool }} in {{ $labels.region }} is paused, because its new machines fail."
          description: "Check that a new machine starts its agent, reaches the region and has its type's devices."
      - alert: LeptonPoolCannotLaunch
        expr: >-
          sum by (region, pool) (increase(lepton_pool_failed_launches_total[15m])) > 0
          and sum by (region, pool) (increase(lepton_pool_launches_total[15m])) == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The provider turns down every launch of pool {{ $labels.pool }} in {{ $labels.region }}."
          description: "`lepton pools {{ $labels.pool }}` says why. Add types or zones, or ask for a higher quota."
      - alert: LeptonPoolBudgetNearlyUsed
        expr: 100 * lepton_pool_spent_usd / lepton_pool_budget_usd >= 90
        labels: { severity: warning }
        annotations:
          summary: "Pool {{ $labels.pool }} in {{ $labels.region }} has spent 90 % or more of its monthly budget."
          description: "`lepton pools` shows what is left, and how much went to idle machines."
      - alert: LeptonRemovedPoolHasMachines
        expr: max by (region, pool) (lepton_pool_removed) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Pool {{ $labels.pool }} has left the file of {{ $labels.region }} and still has machines."
          description: "They cost money. `lepton pools {{ $labels.pool }}` names them."
      - alert: LeptonSettingsBehind
        expr: max by (peer) (lepton_settings_behind) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Region {{ $labels.peer }} is behind the fleet's settings."
          description: "`lepton settings status` says why."
      - alert: LeptonSettingsConflict
        expr: max(lepton_settings_conflicts) > 0
        labels: { severity: warning }
        annotations:
          summary: "A change of the fleet's settings has lost against a concurrent one."
          description: "`lepton settings history` names it. Apply the file that should count."
      - alert: LeptonDecidesSlowly
        expr: histogram_quantile(0.99, sum by (le, region) (rate(lepton_region_cycle_seconds_bucket[10m]))) > 2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.region }} takes seconds to decide."
          description: "Its machine may lack CPU time."
