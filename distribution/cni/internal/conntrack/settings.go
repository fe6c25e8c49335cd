package conntrack

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"heddle.io/cni/internal/linux"
)

// The defaults of kube-proxy.
const (
	entriesPerCPU = 32768
	fewestEntries = 131072
	// kube-proxy gives the table at least one bucket for so many entries.
	entriesPerBucket = 4
)

// timeouts has Linux's default and kube-proxy's, in seconds.
var timeouts = []struct{ name, linux, kubeProxy string }{
	{"tcp_timeout_established", "432000", "86400"},
	{"tcp_timeout_close_wait", "60", "3600"},
}

// reported lists the settings that `heddlectl doctor` judges.
var reported = []string{"tcp_loose", "tcp_timeout_established"}

// Configure sets what kube-proxy would. A larger table stays, and so does a timeout that another program has changed. The
// settings exist only while the kernel has loaded its module.
func Configure() error {
	var err error
	for _, one := range timeouts {
		if linux.Sysctl(path(one.name)) == one.linux {
			err = errors.Join(err, linux.SetSysctl(path(one.name), one.kubeProxy))
		}
	}
	possible, _ := os.ReadDir("/sys/devices/system/cpu")
	entries := wantedEntries(possible)
	if failed := errors.Join(raise("max", entries), raise("buckets", entries/entriesPerBucket)); failed != nil {
		// Only the machine's first network namespace may set these.
		err = errors.Join(err, fmt.Errorf("cannot give the conntrack table %d entries; set net.netfilter.nf_conntrack_max on the machine: %w", entries, failed))
	}
	return err
}

// Size returns the most entries of the table, or "" if that is unknown.
func Size() string { return linux.Sysctl(path("max")) }

// Settings returns the value of external_ids:heddle-conntrack-settings, as heddle-join writes it too.
func Settings() string {
	var all []string
	for _, name := range reported {
		if value := linux.Sysctl(path(name)); value != "" {
			all = append(all, name+"="+value)
		}
	}
	return strings.Join(all, ",")
}

var cpuFolder = regexp.MustCompile(`^cpu\d+$`)

// wantedEntries counts the machine's CPUs, because a container may have only some of them.
func wantedEntries(folders []os.DirEntry) int {
	cpus := 0
	for _, one := range folders {
		if cpuFolder.MatchString(one.Name()) {
			cpus++
		}
	}
	return max(fewestEntries, entriesPerCPU*max(cpus, runtime.NumCPU()))
}

// raise leaves 0 alone, which means no limit.
func raise(name string, least int) error {
	if present, _ := strconv.Atoi(linux.Sysctl(path(name))); present == 0 || present >= least {
		return nil
	}
	return linux.SetSysctl(path(name), strconv.Itoa(least))
}

func path(name string) string { return "netfilter/nf_conntrack_" + name }
