// Package floors enforces the import rules in floors.txt. Add a new package or import to
// that table in the same commit. Its tests also check the layout of packages node and ledger.
package floors
