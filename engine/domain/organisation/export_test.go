package organisation

// Apply lets the tests check that the changes between two lists of facts turn one into the other.
var Apply = applyChanges
