package durable

import "fmt"

// DamagedSuffix is appended to the path of an append-only log to name its copy; see KeepDamaged.
const DamagedSuffix = ".damaged"

// KeepDamaged stores content, that of the log at path, before the log is cut off at damage. The
// copy also shows the next start of the node that durable records were lost.
func KeepDamaged(path string, content []byte) error {
	if err := WriteFile(path+DamagedSuffix, content, 0o600); err != nil {
		return fmt.Errorf("%s is damaged, and no copy of it can be kept: %w", path, err)
	}
	return nil
}
