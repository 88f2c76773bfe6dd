package engine

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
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
// case since, the error is ErrConflict, because the files may answer an earlier request.
//
// If a descendant of the case asks for the documents, the move is made there. Of several that wait, it is made in the
// one that base belongs to, so files never reach another office than the applicant meant.
//
// Each of the uploads needs at least one file, which is a picture or a PDF. Anything else, or more than the limits
// allow, is an ErrInvalid or an ErrQuota, and changes nothing. An error of files is returned as it is.
func (e *Engine) Supply(ctx context.Context, number, code, base string, files iter.Seq2[Upload, error], lang i18n.Lang) (doc view.Progress, err error) {
	root, d, err := e.findSupplied(ctx, number, code, base, lang)
	if err != nil {
		return doc, err
	}
	wanted := root.ProgressWith(d).Uploads
	mv := casefile.SupplyMove(d.Machine, d.File)
	if mv == nil {
		return doc, errs.New(ErrInvalid, "this case is not waiting for any document that can be sent online")
	}
	sender := root.File.District + " " + root.File.ID
	documents := map[string]string{}
	count := 0
	for file, err := range files {
		if err != nil {
			return doc, err
		}
		if count++; count > MaxSupplyFiles {
			return doc, &Error{Kind: ErrInvalid, Message: i18n.T("at most %d files can be sent", MaxSupplyFiles)}
		}
		if !slices.ContainsFunc(wanted, func(c view.Choice) bool { return c.Value == file.Document }) {
			return doc, errs.New(ErrInvalid, "the case does not lack that document")
		}
		attachment, err := e.receiveScan(ctx, sender, file)
		if err != nil {
			return doc, err
		}
		documents[file.Document] = strings.TrimPrefix(documents[file.Document]+","+attachment.ID, ",")
	}
	for _, attachment := range wanted {
		if documents[attachment.Value] == "" {
			return doc, errs.New(ErrInvalid, "there is no file for «%s»; all documents must be sent together", attachment.Title)
		}
	}
	applicant := e.core.Operator().ConfinedTo(d.File.District).In(lang)
	applicant.Who.Channel = casefile.ChannelReceipt
	_, err = e.newClient(applicant).Do(ctx, d.File.ID, Command{Event: mv.Event, Actor: Applicant, Base: cmp.Or(base, d.Base()), Documents: documents})
	if _, isRefused := errors.AsType[*RefusedError](err); isRefused && d != root { // a refusal describes the descendant
		return doc, refusalByPart(err)
	}
	if err != nil {
		return doc, err
	}
	e.uploads.reset(sender)
	return e.Receipt(ctx, number, code, lang)
}

// findSupplied returns the case of a receipt, and the case that [Engine.Supply] is for: that one or a descendant.
func (e *Engine) findSupplied(ctx context.Context, number, code, base string, lang i18n.Lang) (root, supplied *presenter.Case, err error) {
	ctx, q, err := e.Operator().In(lang).begin(ctx, core.CaseQuery)
	if err != nil {
		return nil, nil, err
	}
	root, err = q.readReceipt(ctx, number, code)
	if err != nil {
		return nil, nil, err
	}
	seen, isBase := record.ParseBase(base)
	waiting := root.Waiting()
	if len(waiting) > 0 && (base == "" || !isBase) { // the command rejects what is no base
		return root, waiting[0], nil
	}
	for _, d := range waiting {
		if holds, err := q.holds(ctx, d.File, seen); err != nil || holds {
			return root, d, err
		}
	}
	switch {
	case root.HasUnreadParts:
		return nil, nil, errs.New(ErrUnavailable, "an office that works on this case cannot be reached now")
	case len(root.Parts) > 0:
		return nil, nil, changedRequestError()
	}
	return root, root, nil
}

// holds reports whether the journal of a case has the entry that a base names.
func (c call) holds(ctx context.Context, f *casefile.Case, base record.Base) (bool, error) {
	k := record.CaseKey(f.District, f.ID)
	for rec, err := range c.Store.Journal(ctx, k.District, k.Case, base.Seq-1) {
		return err == nil && record.NewBase(rec.Seq, rec.Hash) == base, errmap.Wrap(err)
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

// receiveScan stores a file of [Engine.Supply]. Its kind is told from its first bytes, before any is stored.
func (e *Engine) receiveScan(ctx context.Context, sender string, file Upload) (p Attachment, err error) {
	name := cleanFileName(file.Name)
	content := &io.LimitedReader{R: file.Content, N: MaxSupplyFileSize + 1}
	var head fileHead
	r := bufio.NewReader(content)
	first, err := r.Peek(len(head.b))
	if err != nil && !errors.Is(err, io.EOF) {
		return p, err
	}
	if len(first) == 0 {
		return p, errs.New(ErrInvalid, "the file «%s» is empty", name).WithHint("scan or save it again")
	}
	_, _ = head.Write(first) // never fails
	if _, isScan := head.contentType(); !isScan {
		return p, errs.New(ErrInvalid, "the file «%s» is not a picture (JPEG, PNG) or a PDF", name)
	}
	tooLarge := &Error{Kind: ErrInvalid, Message: i18n.T("the file «%s» is larger than %d MB", name, MaxSupplyFileSize>>20)}
	p, err = e.receiveWithinQuota(ctx, sender, MaxSupplySize, readerFunc(func(b []byte) (int, error) {
		n, err := r.Read(b)
		if content.N == 0 {
			return 0, tooLarge
		}
		return n, err
	}), anyUploader) // its id never leaves the engine
	return p.Named(name), err
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }
