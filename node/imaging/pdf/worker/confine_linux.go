package worker

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"

	"github.com/faxmesh/faxmesh/node/imaging/fence"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// Resource limits of a worker, applied after PDFium is compiled.
const (
	maxData  = 2 << 30 // bytes; twice PDFium's limit, plus the Go heap
	maxFiles = 64      // descriptors
)

// Resource limits of an external converter.
const (
	converterMemory   = 2 << 30   // bytes of memory
	converterFileSize = 512 << 20 // bytes per output file
	converterCPUTime  = 120       // seconds of CPU time
	converterFiles    = 1024      // descriptors
)

// Constants that package syscall lacks on some architectures.
const (
	rlimitData  = 2    // RLIMIT_DATA
	setPipeSize = 1031 // F_SETPIPE_SZ
)

// confine limits the worker's memory and files. It disables core dumps, which would contain
// users' documents.
func confine() error {
	return setLimits(map[int]uint64{
		rlimitData: maxData, syscall.RLIMIT_CORE: 0, syscall.RLIMIT_FSIZE: 0, syscall.RLIMIT_NOFILE: maxFiles,
	})
}

// input returns standard input, which it switches to the runtime's poller. In Go 1.26, a garbage collection
// that starts just as a goroutine enters a blocking read can stop the process until that read returns.
func input() *os.File {
	_ = syscall.SetNonblock(0, true) // a blocking pipe works too
	return os.NewFile(0, "stdin")
}

// growPipe enlarges a pipe's buffer to hold a whole worker message, so that the reader
// wakes once per message.
func growPipe(pipe *os.File) {
	// Failure only costs speed.
	_, _, _ = syscall.Syscall(syscall.SYS_FCNTL, pipe.Fd(), setPipeSize, pdf.MaxFrame)
}

func setLimits(limits map[int]uint64) error {
	for resource, limit := range limits {
		var now syscall.Rlimit
		if err := syscall.Getrlimit(resource, &now); err != nil {
			return fmt.Errorf("cannot read the PDF worker's resource limit %d: %w", resource, err)
		}
		limit = min(limit, now.Max)
		if err := syscall.Setrlimit(resource, &syscall.Rlimit{Cur: limit, Max: limit}); err != nil {
			return fmt.Errorf("cannot set the PDF worker's resource limit %d: %w", resource, err)
		}
	}
	return nil
}

func limitConverter() error {
	return setLimits(map[int]uint64{
		rlimitData: converterMemory, syscall.RLIMIT_CORE: 0, syscall.RLIMIT_FSIZE: converterFileSize,
		syscall.RLIMIT_CPU: converterCPUTime, syscall.RLIMIT_NOFILE: converterFiles,
	})
}

// execConfined applies a converter's resource limits and sandbox, then replaces this
// process with argv.
func execConfined(argv []string) error {
	if err := limitConverter(); err != nil {
		return err
	}
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	runtime.LockOSThread()
	if err := fence.Enter(argv[0], dir); err != nil {
		return err
	}
	return syscall.Exec(argv[0], argv, converterEnv())
}

// converterEnv returns the environment without pdf.WorkerVariable.
func converterEnv() (env []string) {
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, pdf.WorkerVariable+"=") {
			env = append(env, v)
		}
	}
	return env
}
