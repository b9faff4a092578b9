package fax

// Search is what somebody looks for in a list of faxes.
type Search struct {
	// Words are parts of names, numbers, titles and comments, and dates. All must fit.
	Words string
	// Unassigned chooses received faxes that no account and no department has.
	Unassigned bool
}
