package diskspace

import (
	"os"

	"golang.org/x/sys/windows"
)

// Separate reports whether two files exist, and are on different volumes.
func Separate(a, b string) bool {
	x, errA := volumeSerial(a)
	y, errB := volumeSerial(b)
	return errA == nil && errB == nil && x != y
}

func volumeSerial(name string) (uint32, error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var info windows.ByHandleFileInformation
	err = windows.GetFileInformationByHandle(windows.Handle(f.Fd()), &info)
	return info.VolumeSerialNumber, err
}
