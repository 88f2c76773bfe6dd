// Package checkpoint writes and reads seals, and verifies each against the previous one. A seal is a
// signed checkpoint of one district's log and register. Once an independent witness keeps it, the
// operator of the database can no longer rewrite what it covers without an audit noticing. A program that
// embeds the engine does not need this package, unless it makes or checks seals with package audit.
//
// The operator holds the signing key, so a signature alone cannot prevent tampering. It prevents a district
// from denying its seal, and a witness from forging one. For the format, see cmd/motcua/docs/reference/proofs.md.
//
//	next, err := seal.Parse(text)
//	err = next.Extends(last, &proof) // nil if nothing that last covers has changed
//
// The API of this package may change in any release.
package checkpoint

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/i18n"
)

// Body is what a seal states.
type Body struct {
	District string
	// Log and Register are the sizes and roots of the trees over the district's entries and over the
	// records of its register.
	Log, ConfigLog tlog.Tree
	// Epoch is the id of the district's latest epoch, or "" if its history is unbroken.
	Epoch string
}

// Signed is a checkpoint whose signature is valid under the key that it names.
type Signed struct {
	Body
	// Key is the verifier key, in the form of package note. It is the district's only if it equals
	// the key of the first seal that a witness received.
	Key string
	// Text is the seal as it is handed over.
	Text string
}

// Kept is a seal that a witness keeps.
type Kept struct {
	Signed
	// Received is when it arrived, by the witness's clock.
	Received time.Time
	// Contradicts is set if the witness found that it contradicts an earlier seal, with no restore
	// to explain that.
	Contradicts bool
}

// Archive is what a witness keeps.
type Archive interface {
	// Districts returns the districts that have a seal, sorted.
	Districts() ([]string, error)
	// Checkpoints returns the seals of a district in the order of their receipt, or none.
	Checkpoints(district string) ([]Kept, error)
}

// Until returns the part of an archive that was received at or before a time. Compare a database copy
// only with the seals received before the copy was requested, because later seals cover newer entries.
func Until(a Archive, at time.Time) Archive { return earlyPart{a, at} }

type earlyPart struct {
	all   Archive
	until time.Time
}

func (a earlyPart) Checkpoints(district string) ([]Kept, error) {
	all, err := a.all.Checkpoints(district)
	isTooLate := func(kept Kept) bool { return kept.Received.After(a.until) }
	return slices.DeleteFunc(slices.Clone(all), isTooLate), err
}

func (a earlyPart) Districts() (districts []string, err error) {
	all, listErr := a.all.Districts()
	for _, district := range all {
		checkpoints, err := a.Checkpoints(district)
		if err != nil {
			return nil, err
		}
		if len(checkpoints) > 0 {
			districts = append(districts, district)
		}
	}
	return districts, listErr
}

const (
	originPrefix = "motcua/"
	noEpoch      = "-"
	// maxSize bounds the size of a tree, far below where the arithmetic of package tlog overflows.
	maxSize = 1 << 48
)

// body returns the text that is signed.
func (c Body) body(key string) string {
	return fmt.Sprintf("%s%s\n%d\n%s\nregister %d %s %s\nkey %s\n",
		originPrefix, c.District, c.Log.N, c.Log.Hash, c.ConfigLog.N, c.ConfigLog.Hash, cmp.Or(c.Epoch, noEpoch), key)
}

// Sign returns the seal of a checkpoint. Its key is derived from the district's secret, and the
// same arguments always give the same text.
func (c Body) Sign(secret []byte) (Signed, error) {
	// GenerateKey reads the seed in place of random bytes, so the key needs no storage of its own.
	seed := hmac.New(sha256.New, secret)
	seed.Write([]byte("motcua-seal-key-1\n"))
	private, public, err := note.GenerateKey(bytes.NewReader(seed.Sum(nil)), originPrefix+c.District)
	if err != nil {
		return Signed{}, err
	}

	signer, err := note.NewSigner(private)
	if err != nil {
		return Signed{}, err
	}
	text, err := note.Sign(&note.Note{Text: c.body(public)}, signer)
	if err != nil {
		return Signed{}, err
	}
	return Parse(string(text))
}

// form matches a whole seal. A district's id is safe as the name of a folder.
var form = regexp.MustCompile(`^` + originPrefix + `([\w][\w-]*)\n(\d+)\n(\S+)\nregister (\d+) (\S+) (\S+)\nkey (\S+)\n\n— \S+ \S+\n$`)

var (
	errForm      = i18n.NewError("the text is not a motcua checkpoint, or was not copied completely; the file must be UTF-8 text that contains only checkpoints")
	errSignature = i18n.NewError("the signature does not match the checkpoint's text; if its lines were wrapped in transit, ask for the checkpoint as an attachment")
)

// Parse reads exactly one seal and verifies its signature. The error is an [i18n.Error].
func Parse(text string) (Signed, error) {
	parts := form.FindStringSubmatch(text)
	if parts == nil {
		return Signed{}, errForm
	}
	body := Body{
		District:  parts[1],
		Log:       parseTree(parts[2], parts[3]),
		ConfigLog: parseTree(parts[4], parts[5]),
	}
	if epoch := parts[6]; epoch != noEpoch {
		body.Epoch = epoch
	}
	key := parts[7]

	// Writing the body again shows whether the text says exactly what was read from it.
	if !strings.HasPrefix(text, body.body(key)) {
		return Signed{}, errForm
	}

	verifier, err := note.NewVerifier(key)
	if err != nil {
		return Signed{}, errForm
	}
	// Sign names the key after the district, so a key with another name is not that of this seal.
	if verifier.Name() != originPrefix+body.District {
		return Signed{}, errForm
	}
	signed, err := note.Open([]byte(text), note.VerifierList(verifier))
	if err != nil {
		return Signed{}, errSignature
	}

	// Package note ignores the unused bits in the last base64 digit of a signature. Refuse a text in which they are
	// set, or somebody without the key could change that digit and still have a valid seal.
	if _, err := base64.StdEncoding.Strict().DecodeString(signed.Sigs[0].Base64); err != nil {
		return Signed{}, errForm
	}
	return Signed{Body: body, Key: key, Text: text}, nil
}

// parseTree reads a size and a root. What it cannot read is written differently afterwards, which
// is how Parse notices.
func parseTree(size, root string) (t tlog.Tree) {
	t.N, _ = strconv.ParseInt(size, 10, 64)
	t.N = min(t.N, maxSize)
	t.Hash, _ = tlog.ParseHash(root)
	return t
}

// ParseAll reads one or more seals that follow each other, as a person may have pasted them: it
// ignores empty lines, and spaces around a line. The error is an [i18n.Error].
func ParseAll(text string) (all []Signed, err error) {
	text = strings.TrimPrefix(text, "\ufeff") // the byte order mark that some editors add

	var body strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		if isSignature := strings.HasPrefix(line, "— "); !isSignature {
			body.WriteString(line + "\n")
			continue
		}

		// The signature ends a seal, and has an empty line before it.
		parsed, err := Parse(body.String() + "\n" + line + "\n")
		if err != nil {
			return nil, err
		}
		all = append(all, parsed)
		body.Reset()
	}

	hasUnsignedRest := body.Len() > 0
	if len(all) == 0 || hasUnsignedRest {
		return nil, errForm
	}
	return all, nil
}

// Hashes is a proof in its wire format: hashes in base64.
type Hashes []string

// Encode returns the Hashes of a proof. The result is never nil.
func Encode(proof []tlog.Hash) Hashes {
	texts := make(Hashes, len(proof))
	for i, h := range proof {
		texts[i] = h.String()
	}
	return texts
}

// decode returns the proof. What is not exactly a hash becomes the zero hash, which proves nothing.
func (texts Hashes) decode() []tlog.Hash {
	proof := make([]tlog.Hash, len(texts))
	for i, text := range texts {
		if h, _ := tlog.ParseHash(text); h.String() == text {
			proof[i] = h
		}
	}
	return proof
}

// Includes reports whether the hashes are the inclusion proof of a leaf at a position of a tree,
// counted from 1.
func (texts Hashes) Includes(t tlog.Tree, position int64, leaf tlog.Hash) bool {
	return position > 0 && tlog.CheckRecord(texts.decode(), t.N, t.Hash, position-1, leaf) == nil
}

// Consistency holds the RFC 6962 consistency proofs from one seal to a later one. A proof is empty
// if its tree was empty or has not grown.
type Consistency struct{ Log, ConfigLog Hashes }

// Extends checks that s is signed with the key of last, an earlier seal of the same district, and has everything that
// last covers. If proof is nil, a tree that has grown passes unchecked. The error is an [i18n.Error] that says which
// check failed.
func (s Signed) Extends(last Signed, proof *Consistency) error {
	if s.Key != last.Key {
		return i18n.NewError("the checkpoint is signed with a different key from the earlier checkpoint")
	}

	proofs := cmp.Or(proof, &Consistency{})
	trees := []struct {
		name          i18n.Text
		before, after tlog.Tree
		proof         Hashes
	}{
		{i18n.T("the district log"), last.Log, s.Log, proofs.Log},
		{i18n.T("the configuration log"), last.ConfigLog, s.ConfigLog, proofs.ConfigLog},
	}

	for _, tree := range trees {
		before := tree.before
		after := tree.after
		if after.N < before.N {
			return i18n.NewError("%v has shrunk from %d to %d entries", tree.name, before.N, after.N)
		}

		// Any tree extends an empty one. A caller that has only the two seals passes no proof, and growth then cannot be
		// told from a rewrite. A tree that has not grown is checked even so: its root must be the same.
		lacksProof := after.N > before.N && proof == nil
		if before.N == 0 || lacksProof {
			continue
		}
		if err := tlog.CheckTree(tree.proof.decode(), after.N, after.Hash, before.N, before.Hash); err != nil {
			return i18n.NewError("%v was changed within its first %d entries", tree.name, before.N)
		}
	}
	return nil
}
