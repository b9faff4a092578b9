package node

// PrepareRenderer compiles the PDF renderer at low priority, unless it is cached. It returns early if a
// document needs the renderer or the node is closed.
func (n *Node) PrepareRenderer() { n.drawer.Prepare() }
