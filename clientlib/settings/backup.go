package settings

// MinPassphrase is the minimum length of a backup passphrase, in bytes.
const MinPassphrase = 10

// Backup holds the settings of scheduled backups.
type Backup struct {
	Folder     string // empty turns scheduled backups off
	Passphrase string // file name
	Hour       int    // local hour of the first backup of each day
	Hours      int    // time between backups
	Keep       int    // number of newest backups
	// Daily, Weekly and Monthly are the numbers of older generations.
	Daily, Weekly, Monthly int
	Archived               bool // include the documents in the object store
}

func (v *Values) backup() Backup {
	declined := !v.Flag("BACKUP", "ARCHIVED") && v.Origin("BACKUP", "ARCHIVED") != DefaultOrigin
	return Backup{Folder: v.Text("BACKUP", "FOLDER"), Passphrase: v.Text("BACKUP", "PASSPHRASEFILE"),
		Hour: v.Int("BACKUP", "STARTHOUR"), Hours: v.Int("BACKUP", "HOURS"), Keep: v.Int("BACKUP", "KEEP"),
		Daily: v.Int("BACKUP", "KEEPDAILY"), Weekly: v.Int("BACKUP", "KEEPWEEKLY"), Monthly: v.Int("BACKUP", "KEEPMONTHLY"),
		Archived: !declined && !v.Flag("BACKUP", "NOARCHIVED")}
}

func (v *Values) checkBackup() []error {
	if v.Text("BACKUP", "FOLDER") != "" && !v.hasSecret("BACKUP", "PASSPHRASE") {
		return []error{v.fault("BACKUP", "FOLDER", "needs PASSPHRASEFILE or PASSPHRASE, because backups are always encrypted")}
	}
	return nil
}
