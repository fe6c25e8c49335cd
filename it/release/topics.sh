# shellcheck shell=bash disable=SC2034 # release-check reads them
# The topics of the release check, as regular expressions for the paths of source files. A repair repeats the steps of its
# topics, and CI. A file in no topic repeats only CI.
declare -rA topics=(
  [everything]='.'
  # Libraries and the options of the build concern each step.
  [build]='^pom\.xml$|^\.mvn/'
  [flows]='^flow-compiler/.*/(feature|framework)/|^southbound-openflow/.*/(message|wire)/'
  [compiler]='^flow-compiler/.*/(compiler|framework)/|/heddle/engine/'
  [analysis]='/analysis/|/guard/'
  [gateways]='/(gateway|nat|neighbour|provider|announcement|drain)/'
  [services]='/feature/(balancer|health|nat|acl)/'
  [bgp]='/(bgp|evpn|fabric|bfd|direct)/'
  [store]='^northbound/store/|/model/(apply|state|store|schema|allocation)/|^logical-model/src/main/proto/'
  [cluster]='^northbound/(member|bundle)/|/model/(cluster|progress)/|/heddle/runtime/'
  [hosts]='^southbound-|/model/host/'
  [api]='^northbound/(api|messages|access|resources|views|client|heddlectl)/'
  [tls]='/(tls|authority|enrolment|access)/'
  [ovsdb]='^northbound/ovn/|/model/ovn/'
  [migration]='^northbound/migration/|/model/migration/|Migrat'
  [kubernetes]='^northbound/kubernetes/|^distribution/(cni|kubernetes|src/container)/|^it/packaging/image$'
  [package]='^distribution/(pom\.xml|ansible/|site/|src/)|^karaf-features/.*/launcher/|^it/packaging/(package|host)$'
)

topics_of_class() { # CLASS → its topics. A class that is not listed is about flows and hosts
  case $1 in
    KernelPacketsIT | PacketsSoak) echo flows ;;
    KernelNodesIT) echo kubernetes,services ;;
    KernelTrafficIT | KernelOffloadIT | EventsIT | GatewayTrafficSoak | ManyRoutersSoak) echo gateways,services ;;
    KernelEvpnIT | LeafSpineIT | FullTableIT | GoBgpIT) echo bgp ;;
    KernelEncryptionIT | KernelGuestOnDpdkIT | RestartSoak | CrowdIT | LabIT) echo hosts ;;
    FirewallSoak) echo services ;;
    ReachSoak) echo analysis ;;
    RandomCommitsSoak) echo compiler,hosts ;;
    SamePlansIT) echo compiler,flows,store ;;
    ClusteredOvnIT | RelayedOvnIT) echo migration,ovsdb ;;
    RecoveredClientsIT) echo store,ovsdb,api ;;
    ChaosSoak) echo store,cluster,hosts ;;
    HistorySoak) echo store ;;
    OvsdbSoak | NbctlPacketsSoak | LargeRestoreIT) echo ovsdb ;;
    ControllerTroubleshootingIT) echo api,cluster ;;
    ClientProgramsIT) echo api,tls ;;
    *) echo flows,hosts ;;
  esac
}
