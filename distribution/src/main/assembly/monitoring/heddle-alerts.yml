# Alert rules for Prometheus. They expect the job name "heddle" (docs/metrics.md).
groups:
  - name: heddle
    rules:
      - alert: HeddleMemberDown
        expr: up{job="heddle"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Heddle does not answer on {{ $labels.instance }}"
          description: "Hosts keep forwarding. Without a majority of members, nothing can be changed."
      - alert: HeddleMemberSilent
        expr: max by (member) (heddle_raft_member_up) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.member }} does not answer the others"
          description: "See docs/cluster.md for how to replace a member."
      - alert: HeddleMemberDiverged
        expr: max by (member) (heddle_raft_member_diverged) == 1
        labels: {severity: critical}
        annotations:
          summary: "The history of member {{ $labels.member }} differs from that of the cluster"
          description: "Run heddle resync there. See docs/disaster-recovery.md."
      - alert: HeddleHostDisconnected
        expr: max by (host, protocol) (heddle_host_connected) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.host }} has no {{ $labels.protocol }} connection"
          description: "It forwards with its present flows. New ports there do not work until it is back."
      - alert: HeddleHostBehind
        expr: min_over_time(heddle_host_lag_revisions[2m]) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.host }} does not install changes"
          description: "heddlectl chassis shows its last error."
      - alert: HeddleTunnelBroken
        expr: max by (host, loses) (heddle_host_broken_tunnels) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Tunnels of host {{ $labels.host }} lose {{ $labels.loses }} packets"
          description: "heddlectl problems names the other hosts, and what to check between them."
      - alert: HeddleCompilerBehind
        expr: min_over_time(heddle_compile_lag_revisions[2m]) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} compiles more slowly than changes arrive"
      - alert: HeddlePacketsDropped
        expr: sum by (host, reason) (rate(heddle_host_packet_drops_total{cause="queue"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Host {{ $labels.host }} sends more packets ({{ $labels.reason }}) than the controller can handle"
          description: "Some get no answer. heddlectl top shows which ports send them."
      - alert: HeddleOutage
        expr: max by (kind) (heddle_problems{impact="outage"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A host, a member of the cluster or many ports do not work: see heddlectl problems"
      - alert: HeddleFailure
        expr: max by (kind) (heddle_problems{impact="failure",kind!="BgpPeer",kind!="TLS"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A port, rule or service ({{ $labels.kind }}) does not work: see heddlectl problems"
      - alert: HeddleBackendDown
        expr: max by (port, address, check) (heddle_backend_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Backend {{ $labels.port }} fails its health check on {{ $labels.address }}, {{ $labels.check }}"
      - alert: HeddleInsecure
        expr: max by (kind) (heddle_problems{security="true"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Traffic passes, or can be read, that should not: see heddlectl problems"
      - alert: HeddleBgpPeer
        expr: max by (kind) (heddle_problems{kind="BgpPeer"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A member has no session with a BGP peer, or ignores some of its routes"
          description: "heddlectl problems names the member, the peer and the cause."
      - alert: HeddleCertificate
        expr: max by (kind) (heddle_problems{kind="TLS"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A TLS certificate expires within 14 days, or new TLS files cannot be used"
          description: "heddlectl problems names the file, and heddlectl certificates shows those of all members."
