// Package wire implements the protocol between faxmesh clients and nodes, by default on TCP
// port 7488.
//
// Connections use TLS 1.3. The client sends a preface, and the node responds with the
// chosen version and its limits. After that both sides exchange frames. The notification
// port uses the same frames, but there the node connects to the client. The full
// specification is docs/develop/protocol.md.
//
// Each command is defined once, next to its messages:
//
//	// AskBlockNumber adds a number to the block list.
//	var AskBlockNumber = safe[BlockNumber, Done]("block-number", administrators)
//
// The definition gives the name, the request and response types, the permissions, and
// whether the command returns a list or may be retried. The client (clientlib), the server
// (node/clientconn), docs/develop/protocol.md and the tests all derive from it. See "A client
// command" in docs/develop/recipes.md.
//
// All messages are decoded by [CheckThenDecode], which scans the payload before allocating
// and then validates every field.
package wire
