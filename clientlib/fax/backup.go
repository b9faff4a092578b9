package fax

// Backup describes a scheduled backup in a node's folder.
type Backup struct {
	Path      string `json:"path,omitempty"`
	Made      Millis `json:"made,omitempty"`
	Verified  Millis `json:"verified"` // 0, like the counts, if an older release made the backup
	Documents int    `json:"documents"`
	Omitted   int    `json:"omitted"`           // documents that are only in the object store
	Warning   string `json:"warning,omitempty"` // why the backup may be incomplete
}

// NodeBackups lists the scheduled backups of a node, newest first.
type NodeBackups struct {
	Node    string
	Backups []Backup
	Fault   string // why they cannot be listed
}
