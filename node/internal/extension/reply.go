package extension

// ReplyPrefix, followed by the ID of an internal fax, stands for its sender in a form or a draft.
const ReplyPrefix = "reply:"
