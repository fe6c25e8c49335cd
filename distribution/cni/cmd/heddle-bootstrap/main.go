// Command heddle-bootstrap gives Heddle's controllers and nodes in a Kubernetes cluster their certificates and each
// other's addresses. The Helm chart in distribution/kubernetes runs it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"heddle.io/cni/internal/bootstrap"
	"heddle.io/cni/internal/kube"
)

const usage = `Usage: heddle-bootstrap MODE [FLAGS]

  prepare      finds the API server's address and creates the folder for the other modes
  controller   chooses the controllers, keeps the certificate authority and signs the certificates of nodes
  run          runs a controller with the settings from "controller": run --folder FOLDER COMMAND...
  node         fetches a node's certificate and the controllers' addresses

"heddle-bootstrap MODE --help" lists the flags of a mode.
`

func main() {
	modes := map[string]func(context.Context, *flag.FlagSet, *string) error{
		"prepare": prepare, "controller": controller, "run": run, "node": node,
	}
	if len(os.Args) < 2 || modes[os.Args[1]] == nil {
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	flags := flag.NewFlagSet(os.Args[1], flag.ExitOnError)
	folder := flags.String("folder", "", "the folder on the node that keeps the results (required)")
	if err := modes[os.Args[1]](ctx, flags, folder); err != nil {
		log.Fatal(err)
	}
}

// parse reads the command line, and exits if one of the named flags is empty.
func parse(flags *flag.FlagSet, required ...string) {
	_ = flags.Parse(os.Args[2:]) // It exits on errors.
	for _, name := range append(required, "folder") {
		if flags.Lookup(name).Value.String() == "" {
			fmt.Fprintf(os.Stderr, "heddle-bootstrap %s needs --%s\n", flags.Name(), name)
			os.Exit(2)
		}
	}
}

func prepare(_ context.Context, flags *flag.FlagSet, folder *string) error {
	server := flags.String("server", "", "the API server's URL; empty: from the kubelet's kubeconfig, or else the service's address")
	host := flags.String("host", "/host", "the folder below which the node's /etc/kubernetes and /var/lib/kubelet are mounted")
	owner := flags.String("owner", "", "the user that gets the folder")
	parse(flags)
	return bootstrap.Prepare(*folder, *server, *host, *owner)
}

func controller(ctx context.Context, flags *flag.FlagSet, folder *string) (err error) {
	c := bootstrap.Controller{Started: time.Now()}
	flags.StringVar(&c.Node, "node", "", "the name of this node (required)")
	flags.StringVar(&c.Address, "address", "", "the IP address of this node (required)")
	flags.IntVar(&c.Count, "count", 1, "the number of controllers")
	flags.IntVar(&c.OVSDBPort, "ovsdb-port", 6640, "the controllers' port for hosts")
	flags.IntVar(&c.ClusterPort, "cluster-port", 6646, "the controllers' port for each other")
	flags.BoolVar(&c.TLS, "tls", true, "whether connections use TLS")
	flags.DurationVar(&c.Lifetime, "lifetime", 365*24*time.Hour, "the lifetime of certificates")
	parse(flags, "node", "address")
	c.Folder = *folder
	if c.API, err = connect(*folder); err == nil {
		c.Run(ctx)
	}
	return err
}

func run(ctx context.Context, flags *flag.FlagSet, folder *string) error {
	ready := flags.String("ready-file", "", "a file that exists while the controller is ready, or this node has none (required)")
	parse(flags, "ready-file")
	if flags.NArg() == 0 {
		return errors.New("heddle-bootstrap run needs a command")
	}
	return bootstrap.Supervise(ctx, *folder, *ready, flags.Args())
}

func node(ctx context.Context, flags *flag.FlagSet, folder *string) (err error) {
	var n bootstrap.Node
	flags.StringVar(&n.Name, "node", "", "the name of this node (required)")
	flags.StringVar(&n.Socket, "ovsdb", "/run/openvswitch/db.sock", "the socket of Open vSwitch, whose owner may read the key")
	parse(flags, "node")
	n.Folder = *folder
	if n.API, err = connect(*folder); err == nil {
		n.Run(ctx)
	}
	return err
}

func connect(folder string) (*kube.Client, error) {
	server, err := bootstrap.Server(folder)
	if err != nil {
		return nil, err
	}
	return kube.New(server, kube.ServiceAccount)
}
