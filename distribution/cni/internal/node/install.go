package node

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"heddle.io/cni/internal/plugin"
)

const pluginName = "heddle-cni"

func (o options) binary() string { return filepath.Join(o.binFolder, pluginName) }

// configuration is the file that makes the node Ready. Runtimes take the first file by name, so it comes before those of other
// networks (10-flannel.conflist) and after that of Multus (00-multus.conf).
func (o options) configuration() string { return filepath.Join(o.confFolder, "05-heddle.conflist") }

// install copies this program to the runtime's plugins, and then writes the network configuration.
func install(o options, oldRuntime bool) error {
	program, err := os.ReadFile("/proc/self/exe")
	if err == nil {
		err = replaceFile(o.binary(), program, 0o755)
	}
	if err != nil {
		return err
	}
	if o.secondary {
		return os.RemoveAll(o.configuration())
	}
	return writeConfiguration(o, oldRuntime)
}

func writeConfiguration(o options, oldRuntime bool) error {
	own := map[string]any{"type": pluginName, "ovsdb": o.socket}
	if o.encrypt {
		own["encrypted"] = true
	}
	// Service meshes append their plugins, which may not know all versions.
	var list map[string]any
	present, _ := os.ReadFile(o.configuration())
	_ = json.Unmarshal(present, &list) // A missing or damaged file is written anew.
	plugins, _ := list["plugins"].([]any)
	place := slices.IndexFunc(plugins, func(entry any) bool {
		fields, _ := entry.(map[string]any)
		return fields["type"] == pluginName
	})
	if place >= 0 && len(plugins) > 1 {
		plugins[place] = own
	} else { // Runtimes call GC and STATUS only if they find version 1.1.0 in cniVersions.
		list = map[string]any{"cniVersion": "1.0.0", "cniVersions": plugin.Versions, "name": "heddle", "plugins": []any{own}}
	}
	// An old runtime ignores the field. But Multus' thin plugin asks for the highest version, and passes that result on.
	if oldRuntime {
		delete(list, "cniVersions")
	}
	text, _ := json.MarshalIndent(list, "", "  ")
	return replaceFile(o.configuration(), append(text, '\n'), 0o644)
}

func isInstalled(o options) bool {
	_, binaryErr := os.Stat(o.binary())
	_, configurationErr := os.Stat(o.configuration())
	return binaryErr == nil && (configurationErr == nil || o.secondary)
}

// replaceFile renames a complete copy, so that the runtime never reads half a file, and a running plugin is not disturbed.
func replaceFile(path string, content []byte, mode os.FileMode) error {
	if present, err := os.ReadFile(path); err == nil && bytes.Equal(present, content) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".heddle-*.new")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = file.Write(content)
	if err = first(err, file.Chmod(mode), file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}
