// Package activity implements the hash chain of the activity record (the audit log), and
// writes and verifies signed exports of it.
//
// docs/develop/formats.md specifies the hashed and signed bytes, so that exports can be verified
// with other tools.
package activity
