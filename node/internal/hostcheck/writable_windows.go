package hostcheck

// writable returns nil: on Windows, only the first write shows missing rights.
func writable(string) error { return nil }
