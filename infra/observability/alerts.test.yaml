# promtool test rules alerts.test.yaml
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'lepton_peer_rent_usd_per_hour{region="a",peer="b"}', values: 98.5+0x20 }
      - { series: 'lepton_peer_rent_usd_per_hour{region="a",peer="c"}', values: 0+0x20 }
      - { series: 'lepton_peer_silent{region="a",peer="b"}', values: 0+0x9 1+0x10 }
      - { series: 'lepton_peer_silent{region="a",peer="c"}', values: 1+0x20 }
      - { series: 'lepton_schedule_failing{team="nlp",schedule="eval",reason="refused"}', values: 0+0x9 1+0x10 }
      - { series: 'lepton_key_expiry_seconds{region="a",team="nlp",key="shop"}', values: 1210200-60x20 }
      - { series: 'lepton_key_expiry_seconds{region="b",team="nlp",key="shop"}', values: 1210200-60x20 }
    alert_rule_test:
      - { eval_time: 9m, alertname: LeptonLostRegionRentsMachines }
      - { eval_time: 9m, alertname: LeptonScheduleFailing }
      - { eval_time: 9m, alertname: LeptonKeyExpiring }
      - eval_time: 20m
        alertname: LeptonLostRegionRentsMachines
        exp_alerts:
          - exp_labels: { severity: critical, peer: b }
            exp_annotations:
              summary: "The silent region b had rented machines for $98.5 an hour."
              description: "Nobody else ends them. Start the region, or terminate them at the provider."
      - eval_time: 20m
        alertname: LeptonScheduleFailing
        exp_alerts:
          - exp_labels: { severity: warning, team: nlp, schedule: eval, reason: refused }
            exp_annotations:
              summary: "A job of schedule nlp/eval was refused."
              description: "`lepton schedule status` says why."
      - eval_time: 20m
        alertname: LeptonKeyExpiring
        exp_alerts:
          - exp_labels: { severity: warning, team: nlp, key: shop }
            exp_annotations:
              summary: "API key shop is in use, and has less than 14 days left."
              description: "Give its user a new key with `lepton key rotate`, and then revoke this one."
  - interval: 1m
    input_series:
      - { series: 'lepton_settings_behind{region="a",peer="b"}', values: 1+0x2 0+0x20 }
      - { series: 'lepton_settings_behind{region="a",peer="c"}', values: 1+0x20 }
      - { series: 'lepton_settings_behind{region="b",peer="c"}', values: 1+0x20 }
      - { series: 'lepton_settings_conflicts{region="a"}', values: 0+0x9 1+0x10 }
    alert_rule_test:
      - { eval_time: 2m, alertname: LeptonSettingsBehind }
      - { eval_time: 9m, alertname: LeptonSettingsConflict }
      - eval_time: 20m
        alertname: LeptonSettingsBehind
        exp_alerts:
          - exp_labels: { severity: warning, peer: c }
            exp_annotations:
              summary: "Region c is behind the fleet's settings."
              description: "`lepton settings status` says why."
      - eval_time: 20m
        alertname: LeptonSettingsConflict
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "A change of the fleet's settings has lost against a concurrent one."
              description: "`lepton settings history` names it. Apply the file that should count."
  - interval: 1m
    input_series:
      - { series: 'lepton_disk_free_bytes{region="a"}', values: 50+0x19 20+0x10 }
      - { series: 'lepton_disk_hold_bytes{region="a"}', values: 30+0x30 }
      - { series: 'lepton_disk_full{region="a"}', values: 0+0x19 1+0x10 }
    alert_rule_test:
      - { eval_time: 18m, alertname: LeptonDiskFull }
      - { eval_time: 25m, alertname: LeptonDiskFilling }
      - eval_time: 18m
        alertname: LeptonDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, region: a }
            exp_annotations:
              summary: "The disk of a is filling."
              description: >-
                The region will hold new work when it is nearly full. `lepton storage` shows who stores most.
      - eval_time: 25m
        alertname: LeptonDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, region: a }
            exp_annotations:
              summary: "a holds new work, because its disk is nearly full."
              description: "`lepton storage` shows who stores most, and `lepton delete` frees space."
