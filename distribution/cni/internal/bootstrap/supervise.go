package bootstrap

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

const settingsInterval = 250 * time.Millisecond

// Supervise runs the controller's command with the settings in the folder, and restarts it when they change. It returns
// when the command ends by itself, or has stopped after the context has ended. The ready file exists while the
// controller is ready, and while this node has no controller.
func Supervise(ctx context.Context, folder, readyFile string, command []string) error {
	for ctx.Err() == nil {
		_ = os.Remove(readyFile)
		settings, err := os.ReadFile(filepath.Join(folder, settingsFile))
		current, cancel := untilChange(ctx, folder, settings, err == nil)
		switch {
		case err != nil:
			log.Print(`waiting for the settings; the log of the container "bootstrap" shows what is missing`)
			err = nil
			<-current.Done()
		case len(settings) == 0:
			log.Print("other nodes have the controllers; this one stands by")
			err = os.WriteFile(readyFile, nil, 0o644)
			<-current.Done()
		default:
			err = runController(current, command, settings, readyFile)
		}
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

// untilChange returns a context that ends when the settings are no longer these.
func untilChange(ctx context.Context, folder string, settings []byte, exist bool) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go repeat(ctx, settingsInterval, func(context.Context) error {
		if now, err := os.ReadFile(filepath.Join(folder, settingsFile)); err == nil && (!exist || !bytes.Equal(now, settings)) {
			log.Print("there are new settings")
			cancel()
		}
		return nil
	})
	return ctx, cancel
}

func runController(ctx context.Context, command []string, settings []byte, readyFile string) error {
	process := exec.Command(command[0], command[1:]...)
	// Of two values the last counts, so the pod's own variables override the settings.
	process.Env = append(strings.Split(strings.TrimSpace(string(settings)), "\n"), os.Environ()...)
	process.Stdout, process.Stderr = &readiness{file: readyFile}, os.Stderr
	if err := process.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- process.Wait() }()
	select {
	case <-ended:
		return fmt.Errorf("the controller has ended: %v", process.ProcessState)
	case <-ctx.Done():
		_ = process.Process.Signal(syscall.SIGTERM) // It may just have ended.
		<-ended
		return nil
	}
}

// readiness copies the controller's output, and creates a file when the controller reports that it is ready.
type readiness struct {
	file string
	line []byte // the start of the current line
}

func (r *readiness) Write(output []byte) (int, error) {
	const report = "Heddle is ready"
	for _, character := range output {
		if character == '\n' {
			r.line = r.line[:0]
		} else if len(r.line) <= len(report) {
			if r.line = append(r.line, character); string(r.line) == report {
				if err := os.WriteFile(r.file, nil, 0o644); err != nil {
					log.Print(err)
				}
			}
		}
	}
	return os.Stdout.Write(output)
}
