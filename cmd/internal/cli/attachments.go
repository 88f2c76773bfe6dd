package cli

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/adapters/attachmentbucket"
	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Attachments returns the attachments of a database: the folder or bucket of --attachments if db is --db, otherwise a
// folder next to the file. For PostgreSQL that folder is in the working directory. It fails only for a faulty address.
func (a *App) Attachments(db string) (store.Attachments, error) {
	place := a.AttachmentPlace(db)
	if !IsBucket(place) {
		return folder.NewAttachments(place), nil
	}

	bucket, err := attachmentbucket.New(place, a.Getenv)
	if err != nil {
		return nil, BadInput("--attachments: %v", i18n.ErrorText(err))
	}
	return bucket, nil
}

// AttachmentPlace returns the folder or the address that [App.Attachments] opens. Once that has succeeded, the address
// is known to hold no secret.
func (a *App) AttachmentPlace(db string) string {
	if db == a.DB && a.AttachmentsAt != "" {
		return a.AttachmentsAt
	}

	parent := filepath.Dir(db)
	if IsPostgres(db) {
		parent = "."
	}
	return filepath.Join(parent, "motcua-attachments")
}

// IsBucket reports whether a place for attachments is an address. A mistyped one must not become a folder.
func IsBucket(place string) bool {
	return strings.Contains(place, "://") || strings.HasPrefix(strings.ToLower(place), "s3:")
}

// SharesAttachments reports whether another database uses the same folder of attachments as --db.
func (a *App) SharesAttachments(other string) bool {
	ours, _ := os.Stat(a.AttachmentPlace(a.DB))
	theirs, _ := os.Stat(a.AttachmentPlace(other))
	return os.SameFile(ours, theirs) // false if either is missing
}
