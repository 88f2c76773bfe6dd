package engine

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// Limits of [Engine.Supply].
const (
	// MaxSupplyFileSize limits the bytes of one file, and MaxSupplyFiles the files of one call.
	MaxSupplyFileSize = 20 << 20
	MaxSupplyFiles    = 20
	// MaxSupplySize limits the bytes uploaded for one case but not yet used, including failed calls.
	MaxSupplySize = 200 << 20
)

// Upload is a file that an applicant sends.
type Upload struct {
	// Document is the name of a document in [view.Progress.Uploads], and Name is the name of the file.
	Document, Name string
	Content        io.Reader
}

// Supply submits the documents that a case lacks, for whoever has its number and its code; see [Engine.Receipt],
// also for the limit on attempts. It makes the applicant's own move of the procedure, and returns the progress
// after it. files is not read unless the code is right and the case has [view.Progress.Uploads].
//
// base is the Base of the progress that the applicant saw, or "" for the current one. If somebody has acted on the
// case since, the call fails, because the files may answer an earlier request. The error is usually ErrConflict, but
// may be ErrInvalid if the case no longer waits for those documents.
//
// If a descendant of the case asks for the documents, the move is made there. Of several that wait, it is made in the
// one that base belongs to, so that the files reach the office that the applicant meant. Without a base, it is made in
// the one whose wait the progress shows.
//
// Each of the uploads needs at least one file, which is a picture or a PDF. Anything else, or more than the limits
// allow, is an ErrInvalid or an ErrQuota, and leaves the case unchanged. An error of files is returned as it is.
func (e *Engine) Supply(
	ctx context.Context, number, code, base string, files iter.Seq2[Upload, error], lang i18n.Lang,
) (doc view.Progress, err error) {
	root, supplied, err := e.findSupplied(ctx, number, code, base, lang)
	if err != nil {
		return doc, err
	}
	wanted := root.ProgressWith(supplied).Uploads
	move := casefile.SupplyMove(supplied.Machine, supplied.File)
	if move == nil {
		return doc, errs.New(ErrInvalid, "this case is not waiting for any document that can be sent online")
	}

	// The applicant has not signed in, so the quota is that of their case.
	sender := root.File.District + " " + root.File.ID
	documents, err := e.receiveDocuments(ctx, sender, wanted, files)
	if err != nil {
		return doc, err
	}

	applicant := e.core.Operator().ConfinedTo(supplied.File.District).In(lang)
	applicant.Who.Channel = casefile.ChannelReceipt
	// Without a base from the applicant, that of the case as read above catches a change made during the upload.
	cmd := Command{Event: move.Event, Actor: Applicant, Base: cmp.Or(base, supplied.Base()), Input: documents}
	if _, err := e.newClient(applicant).Do(ctx, supplied.File.ID, cmd); err != nil {
		// A descendant's refusal describes that case, which the applicant may not see.
		if _, isRefused := errors.AsType[*RefusedError](err); isRefused && supplied != root {
			return doc, refusalByPart(err)
		}
		return doc, err
	}

	// The files have been handed in, so they must not count against a later request for documents.
	e.uploads.reset(sender)
	return e.Receipt(ctx, number, code, lang)
}

// receiveDocuments stores the files of [Engine.Supply], and returns them as Command.Input. Each file must be for a
// wanted document, and each wanted document must get a file, because a single move answers the whole request.
func (e *Engine) receiveDocuments(
	ctx context.Context, sender string, wanted []view.Choice, files iter.Seq2[Upload, error],
) (map[string]any, error) {
	documents := map[string]any{}
	count := 0
	for file, err := range files {
		if err != nil {
			return nil, err
		}
		count++
		if count > MaxSupplyFiles {
			return nil, &Error{Kind: ErrInvalid, Message: i18n.T("at most %d files can be sent", MaxSupplyFiles)}
		}
		if !slices.ContainsFunc(wanted, func(document view.Choice) bool { return document.Value == file.Document }) {
			return nil, errs.New(ErrInvalid, "the case does not lack that document")
		}

		stored, err := e.receiveScan(ctx, sender, file)
		if err != nil {
			return nil, err
		}
		earlier, _ := documents[file.Document].([]string)
		documents[file.Document] = append(earlier, stored.ID)
	}

	for _, document := range wanted {
		if documents[document.Value] == nil {
			return nil, errs.New(ErrInvalid, "there is no file for «%s»; all documents must be sent together", document.Title)
		}
	}
	return documents, nil
}

// findSupplied returns the case of a receipt, and the case that [Engine.Supply] is for: that one or a descendant.
func (e *Engine) findSupplied(
	ctx context.Context, number, code, base string, lang i18n.Lang,
) (root, supplied *presenter.Case, err error) {
	ctx, call, err := e.Operator().In(lang).begin(ctx, core.Query)
	if err != nil {
		return nil, nil, err
	}
	root, err = call.readReceipt(ctx, number, code)
	if err != nil {
		return nil, nil, err
	}

	// Without a readable base, the files are for the case whose wait the applicant is shown. The command then rejects
	// a malformed one. ParseBase accepts "", so that needs a test of its own.
	seen, isValidBase := record.ParseBase(base)
	waiting := root.Waiting()
	if len(waiting) > 0 && (base == "" || !isValidBase) {
		return root, waiting[0], nil
	}

	for _, candidate := range waiting {
		isMeant, err := call.journalHasBase(ctx, candidate.File, seen)
		if err != nil {
			return nil, nil, err
		}
		if isMeant {
			return root, candidate, nil
		}
	}

	// No waiting case has the base. The files must not go to a descendant that the applicant did not mean.
	switch {
	case root.HasUnreadParts: // the files may be for a descendant that is damaged, or whose district does not answer
		return nil, nil, errs.New(ErrUnavailable, "an office that works on this case cannot be reached now")
	case len(root.Parts) > 0: // descendants wait, but not for the request that the applicant saw
		return nil, nil, changedRequestError()
	}

	// No descendant waits, so the files can only be for the case itself. Supply and its command check the rest.
	return root, root, nil
}

// journalHasBase reports whether the journal of a case has the entry that a base names.
func (c call) journalHasBase(ctx context.Context, file *casefile.Case, base record.Base) (bool, error) {
	key := record.CaseKey(file.District, file.ID)
	for rec, err := range c.Store.Journal(ctx, key.District, key.Case, base.Seq-1) {
		if err != nil {
			return false, errmap.Wrap(err)
		}
		return record.NewBase(rec.Seq, rec.Hash) == base, nil // only the first record matters
	}
	return false, nil
}

// refusalByPart returns what the applicant may know of a descendant's refusal to take their documents.
func refusalByPart(refusal error) error {
	if errors.Is(refusal, ErrConflict) {
		return changedRequestError()
	}
	return errs.New(ErrInvalid, "this case is not waiting for any document that can be sent online")
}

func changedRequestError() error {
	return errs.New(ErrConflict, "the request for documents has changed since you looked the case up")
}

// receiveScan stores a file of [Engine.Supply]. The sender has not signed in, so only a picture or a PDF is accepted.
// Its kind is told from its first bytes, before any is stored.
func (e *Engine) receiveScan(ctx context.Context, sender string, file Upload) (Attachment, error) {
	name := cleanFileName(file.Name)
	limited := &io.LimitedReader{R: file.Content, N: MaxSupplyFileSize + 1} // the last byte proves the file too large
	buffered := bufio.NewReader(limited)

	var head attachment.TypeDetector
	first, err := buffered.Peek(16)
	if err != nil && !errors.Is(err, io.EOF) { // EOF only says that the file is shorter than the head
		return Attachment{}, err
	}
	if len(first) == 0 {
		return Attachment{}, errs.New(ErrInvalid, "the file «%s» is empty", name).WithHint("scan or save it again")
	}
	_, _ = head.Write(first) // never fails
	if _, isScan := head.ContentType(); !isScan {
		return Attachment{}, errs.New(ErrInvalid, "the file «%s» is not a picture (JPEG, PNG) or a PDF", name)
	}

	content := readerFunc(func(b []byte) (int, error) {
		n, err := buffered.Read(b)
		if limited.N == 0 {
			message := i18n.T("the file «%s» is larger than %d MB", name, MaxSupplyFileSize>>20)
			return 0, &Error{Kind: ErrInvalid, Message: message}
		}
		return n, err
	})

	// The file need not be bound to an uploader, because nobody is given its id before it is handed in.
	stored, err := e.receiveWithinQuota(ctx, sender, MaxSupplySize, content, anyUploader)
	return stored.Named(name), err
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }
