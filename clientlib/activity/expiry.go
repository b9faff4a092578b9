package activity

// Expiry is the action of the entry which records that older entries have outlived their retention
// period. Its object is the chain hash of the last expired entry: the checkpoint from which the
// remaining record verifies.
const Expiry = "expire-activity"

// Gap is the action of a placeholder in the results of a search. It stands for archived entries that
// no node has any more, and is not part of the record.
const Gap = "lost-activity"
