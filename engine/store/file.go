package store

import "context"

// File is an optional interface for a [Store] that is a single file, and can therefore be copied without the engine's
// knowledge. Such a copy shares its attachments with the original, so the engine has to tell the two apart.
type File interface {
	// IsCopy reports whether the file was found, when it was opened for writing, to be a copy of another file in its
	// folder, and Separate has not been called since.
	IsCopy() bool
	// Separate gives a copy a [FileIdentity] of its own, with CopyOf set.
	Separate(ctx context.Context) error
	// IsBeside reports whether another file in the same folder is the database that identity describes, or descends
	// from that database and has identity's Name. The result is false if this file has that name.
	IsBeside(ctx context.Context, identity FileIdentity) (bool, error)
}

// FileKind is the kind of the item in which a [File] keeps its [FileIdentity], as JSON. The item has the district
// [WholeStore] and the empty name. A restored or copied database also has an item under the ID of each file that it
// descends from.
const FileKind = "file"

// WholeStore is used in place of a district's name for items that concern the whole store. No district can have this
// name.
const WholeStore = "*"

// FileIdentity says which database a [File] holds, and where the file was when it was last opened for writing.
type FileIdentity struct {
	ID     string `json:"id"`                // random; it survives a rename, a move and a rescue
	Name   string `json:"name,omitempty"`    // the file's name, without its folder
	Inode  uint64 `json:"inode,omitempty"`   // 0 if the system has no inodes
	CopyOf string `json:"copy_of,omitempty"` // the original's name, if this is a copy that has not replaced it
}
