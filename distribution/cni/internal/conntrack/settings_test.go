package conntrack

import (
	"fmt"
	"io/fs"
	"testing"
	"testing/fstest"
)

// Only a machine's first network namespace can change the size, so no test sets it.
func TestTheTableGrowsWithTheMachinesCPUs(t *testing.T) {
	folder := fstest.MapFS{"cpufreq": {}, "cpuidle": {}, "online": {}}
	for cpu := range 4096 {
		folder[fmt.Sprint("cpu", cpu)] = &fstest.MapFile{}
	}
	folders, err := fs.ReadDir(folder, ".")
	if entries := wantedEntries(folders); err != nil || entries != 4096*32768 {
		t.Errorf("4096 CPUs get %d entries: %v", entries, err)
	}
	if entries := wantedEntries(nil); entries < 131072 {
		t.Errorf("a small machine gets %d entries", entries)
	}
}
