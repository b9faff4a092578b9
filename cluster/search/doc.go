// Package search finds faxes by what people remember of them: a name, a number, a date, a
// word of the title or of a comment.
//
// Parse reads what somebody has typed. An Index answers it. It keeps a short card of each
// fax in memory, so that a search reads no records but those that it finds.
//
// Nothing of this is stored. Cards are made when a search first passes them, for that
// list alone: a small drawer is quick however many faxes others have, and a node at which
// nobody searches spends nothing. The cards of a list lie in boxes by their time. A change
// empties one box, which the next search fills again.
package search
