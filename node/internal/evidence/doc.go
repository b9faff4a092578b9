// Package evidence decides whether the recognized text of a paper shows the person for whom it is filed.
//
// The first date of birth on a page says whose page it is. Where the surname first appears, the given name must be with
// it. A paper needs one page that confirms its person in that way, and no page that is foreign to them. A caption such
// as "Patient:" can add a doubt, but never removes one.
//
// The package does no I/O. Package lookup finds the registered people whom a page names.
package evidence
