# `promtool test rules` expects these alerts of heddle-alerts.yml. Two members have the values of their own hosts.
rule_files: [heddle-alerts.yml]
evaluation_interval: 1m
tests:
  - name: a host that no other one reaches
    interval: 1m
    input_series:
      - {series: 'heddle_host_broken_tunnels{instance="m1",host="hv1",loses="all"}', values: "0x10"}
      - {series: 'heddle_host_broken_tunnels{instance="m1",host="hv3",loses="all"}', values: "3x10"}
      - {series: 'heddle_host_broken_tunnels{instance="m2",host="hv3",loses="all"}', values: "2x10"}
      - {series: 'heddle_host_broken_tunnels{instance="m2",host="hv3",loses="long"}', values: "0x10"}
    alert_rule_test:
      - {eval_time: 1m, alertname: HeddleTunnelBroken}
      - eval_time: 5m
        alertname: HeddleTunnelBroken
        exp_alerts:
          - exp_labels: {severity: warning, host: hv3, loses: all}
            exp_annotations:
              summary: "Tunnels of host hv3 lose all packets"
              description: "heddlectl problems names the other hosts, and what to check between them."

  - name: a service whose only backend fails
    interval: 1m
    input_series:
      - {series: 'heddle_problems{instance="m1",kind="LoadBalancer",impact="failure",security="false"}', values: "1x10"}
      - {series: 'heddle_problems{instance="m1",kind="Acl",impact="notice",security="false"}', values: "1x10"}
      - {series: 'heddle_backend_up{instance="m1",port="web-1",address="10.0.0.1",check="tcp/80"}', values: "0x10"}
      - {series: 'heddle_backend_up{instance="m1",port="db-1",address="10.0.0.2",check="tcp/80"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 3m
        alertname: HeddleFailure
        exp_alerts:
          - exp_labels: {severity: warning, kind: LoadBalancer}
            exp_annotations:
              summary: "A port, rule or service (LoadBalancer) does not work: see heddlectl problems"
      - eval_time: 6m
        alertname: HeddleBackendDown
        exp_alerts:
          - exp_labels: {severity: warning, port: web-1, address: 10.0.0.1, check: tcp/80}
            exp_annotations:
              summary: "Backend web-1 fails its health check on 10.0.0.1, tcp/80"

  - name: a member that has diverged
    interval: 1m
    input_series:
      - {series: 'heddle_raft_member_diverged{instance="m1",member="m2"}', values: "0x3"}
      - {series: 'heddle_raft_member_diverged{instance="m1",member="m3"}', values: "0 1 1 1"}
    alert_rule_test:
      - eval_time: 2m
        alertname: HeddleMemberDiverged
        exp_alerts:
          - exp_labels: {severity: critical, member: m3}
            exp_annotations:
              summary: "The history of member m3 differs from that of the cluster"
              description: "Run heddle resync there. See docs/disaster-recovery.md."

  - name: a host without changes
    interval: 1m
    input_series:
      - {series: 'heddle_host_lag_revisions{instance="m1",host="hv1"}', values: "0 1 2 3 4 5 6 7 8"}
      - {series: 'heddle_host_lag_revisions{instance="m1",host="hv2"}', values: "0 9 0 9 0 9 0 9 0"}
    alert_rule_test:
      - eval_time: 7m
        alertname: HeddleHostBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: m1, host: hv1}
            exp_annotations:
              summary: "Host hv1 does not install changes"
              description: "heddlectl chassis shows its last error."

  - name: a flood of DNS requests
    interval: 1m
    input_series:
      - {series: 'heddle_host_packet_drops_total{instance="m1",host="hv1",cause="queue",reason="dns"}', values: "0+600x20"}
      - {series: 'heddle_host_packet_drops_total{instance="m1",host="hv1",cause="queue",reason="dhcp"}', values: "0x20"}
    alert_rule_test:
      - eval_time: 15m
        alertname: HeddlePacketsDropped
        exp_alerts:
          - exp_labels: {severity: warning, host: hv1, reason: dns}
            exp_annotations:
              summary: "Host hv1 sends more packets (dns) than the controller can handle"
              description: "Some get no answer. heddlectl top shows which ports send them."

  # Each member has the problems of the whole cluster.
  - name: an outage
    interval: 1m
    input_series:
      - {series: 'heddle_problems{instance="m1",kind="Chassis",impact="outage",security="false"}', values: "1x10"}
      - {series: 'heddle_problems{instance="m2",kind="Chassis",impact="outage",security="false"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 5m
        alertname: HeddleOutage
        exp_alerts:
          - exp_labels: {severity: critical, kind: Chassis}
            exp_annotations:
              summary: "A host, a member of the cluster or many ports do not work: see heddlectl problems"

  - name: a certificate that expires soon
    interval: 1m
    input_series:
      - {series: 'heddle_problems{instance="m1",kind="TLS",impact="degraded",security="false"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 8m
        alertname: HeddleCertificate
        exp_alerts:
          - exp_labels: {severity: warning, kind: TLS}
            exp_annotations:
              summary: "A TLS certificate expires within 14 days, or new TLS files cannot be used"
              description: "heddlectl problems names the file, and heddlectl certificates shows those of all members."

  - name: a BGP peer without a session
    interval: 1m
    input_series:
      - {series: 'heddle_problems{instance="m1",kind="BgpPeer",impact="failure",security="false"}', values: "1x10"}
    alert_rule_test:
      - {eval_time: 1m, alertname: HeddleBgpPeer}
      - eval_time: 5m
        alertname: HeddleBgpPeer
        exp_alerts:
          - exp_labels: {severity: warning, kind: BgpPeer}
            exp_annotations:
              summary: "A member has no session with a BGP peer, or ignores some of its routes"
              description: "heddlectl problems names the member, the peer and the cause."

  # A restarted controller has neither connections nor revisions of its hosts for a moment.
  - name: a restart
    interval: 1m
    input_series:
      - {series: 'up{job="heddle",instance="m1"}', values: "1 1 0 1 1 1 1 1 1"}
      - {series: 'heddle_host_connected{instance="m1",host="hv1",protocol="ovsdb"}', values: "1 1 stale 0 1 1 1 1 1"}
      - {series: 'heddle_host_connected{instance="m1",host="hv1",protocol="openflow"}', values: "1 1 stale 0 1 1 1 1 1"}
      - {series: 'heddle_host_lag_revisions{instance="m1",host="hv1"}', values: "0 0 stale _ 5170 0 0 0 0"}
      - {series: 'heddle_compile_lag_revisions{instance="m1"}', values: "0 0 stale 5170 0 0 0 0 0"}
      - {series: 'heddle_problems{instance="m1",kind="Chassis",impact="outage",security="false"}', values: "_ _ _ 1 stale _ _ _ _"}
    alert_rule_test:
      - {eval_time: 3m, alertname: HeddleMemberDown}
      - {eval_time: 4m, alertname: HeddleHostDisconnected}
      - {eval_time: 4m, alertname: HeddleOutage}
      - {eval_time: 5m, alertname: HeddleCompilerBehind}
      - {eval_time: 5m, alertname: HeddleHostBehind}
      - {eval_time: 6m, alertname: HeddleHostBehind}
