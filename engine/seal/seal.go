// Package seal writes and reads seals, and verifies each against the previous one. A seal is a
// signed checkpoint of one district's log and register. Once an independent witness keeps it, the
// operator of the database can no longer rewrite what it covers without an audit noticing. A program that
// embeds the engine does not need this package, unless it makes or checks seals with package audit.
//
// The operator holds the signing key, so a signature alone cannot prevent tampering. It prevents a district
// from denying its seal, and a witness from forging one. For the format, see cmd/motcua/docs/reference/proofs.md.
//
//	next, err := seal.Parse(text)
//	err = next.Extends(last, &proof) // nil if nothing that last covers has changed
package seal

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

// Checkpoint is what a seal states.
type Checkpoint struct {
	District string
	// Log and Register are the sizes and roots of the trees over the district's entries and over the
	// records of its register.
	Log, Register tlog.Tree
	// Epoch is the id of the district's latest epoch, or "" if its history is unbroken.
	Epoch string
}

// Seal is a checkpoint whose signature is valid under the key that it names.
type Seal struct {
	Checkpoint
	// Key is the verifier key, in the form of package note. It is the district's only if it equals
	// the key of the first seal that a witness received.
	Key string
	// Text is the seal as it is handed over.
	Text string
}

// Kept is a seal that a witness keeps.
type Kept struct {
	Seal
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
	// Seals returns the seals of a district in the order of their receipt, or none.
	Seals(district string) ([]Kept, error)
}

// Until returns the part of an archive that was received at or before a time. Compare a database copy
// only with the seals received before the copy was requested, because later seals cover newer entries.
func Until(a Archive, at time.Time) Archive { return earlyPart{a, at} }

type earlyPart struct {
	all   Archive
	until time.Time
}

func (a earlyPart) Seals(district string) ([]Kept, error) {
	all, err := a.all.Seals(district)
	return slices.DeleteFunc(slices.Clone(all), func(k Kept) bool { return k.Received.After(a.until) }), err
}

func (a earlyPart) Districts() (districts []string, err error) {
	all, err := a.all.Districts()
	for _, district := range all {
		seals, err := a.Seals(district)
		if err != nil {
			return nil, err
		}
		if len(seals) > 0 {
			districts = append(districts, district)
		}
	}
	return districts, err
}

const (
	originPrefix = "motcua/"
	noEpoch      = "-"
	// maxSize bounds the size of a tree, far below where the arithmetic of package tlog overflows.
	maxSize = 1 << 48
)

// body returns the text that is signed.
func (c Checkpoint) body(key string) string {
	return fmt.Sprintf("%s%s\n%d\n%s\nregister %d %s %s\nkey %s\n",
		originPrefix, c.District, c.Log.N, c.Log.Hash, c.Register.N, c.Register.Hash, cmp.Or(c.Epoch, noEpoch), key)
}

// Sign returns the seal of a checkpoint. Its key is derived from the district's secret, and the
// same arguments always give the same text.
func (c Checkpoint) Sign(secret []byte) (Seal, error) {
	seed := hmac.New(sha256.New, secret)
	seed.Write([]byte("motcua-seal-key-1\n"))
	private, public, err := note.GenerateKey(bytes.NewReader(seed.Sum(nil)), originPrefix+c.District)
	if err != nil {
		return Seal{}, err
	}
	signer, err := note.NewSigner(private)
	if err != nil {
		return Seal{}, err
	}
	text, err := note.Sign(&note.Note{Text: c.body(public)}, signer)
	if err != nil {
		return Seal{}, err
	}
	return Parse(string(text))
}

// form matches a whole seal. A district's id is safe as the name of a folder.
var form = regexp.MustCompile(`^` + originPrefix + `([\w][\w-]*)\n(\d+)\n(\S+)\nregister (\d+) (\S+) (\S+)\nkey (\S+)\n\n— \S+ \S+\n$`)

var (
	errForm      = i18n.NewError("it is not a motcua seal, or it was not copied whole; the file must be UTF-8 text with nothing around the seals")
	errSignature = i18n.NewError("the signature does not match what the seal says; if its lines were wrapped on the way, ask for it as an attachment")
)

// Parse reads exactly one seal and verifies its signature. The error is an [i18n.Error].
func Parse(text string) (Seal, error) {
	m := form.FindStringSubmatch(text)
	if m == nil {
		return Seal{}, errForm
	}
	s := Seal{Checkpoint: Checkpoint{District: m[1], Log: parseTree(m[2], m[3]), Register: parseTree(m[4], m[5])}, Key: m[7], Text: text}
	if m[6] != noEpoch {
		s.Epoch = m[6]
	}
	verifier, err := note.NewVerifier(s.Key)
	if err != nil || verifier.Name() != originPrefix+s.District || !strings.HasPrefix(text, s.body(s.Key)) {
		return Seal{}, errForm
	}
	signed, err := note.Open([]byte(text), note.VerifierList(verifier))
	if err != nil {
		return Seal{}, errSignature
	}
	if _, err := base64.StdEncoding.Strict().DecodeString(signed.Sigs[0].Base64); err != nil { // so that a seal has one text
		return Seal{}, errForm
	}
	return s, nil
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
func ParseAll(text string) (all []Seal, err error) {
	var body strings.Builder
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		if !strings.HasPrefix(line, "— ") {
			body.WriteString(line + "\n")
			continue
		}
		s, err := Parse(body.String() + "\n" + line + "\n")
		if err != nil {
			return nil, err
		}
		all = append(all, s)
		body.Reset()
	}
	if len(all) == 0 || body.Len() > 0 {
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
type Consistency struct{ Log, Register Hashes }

// Extends returns nil if s is signed with the key of last, an earlier seal of the same district, and
// has everything that last covers. Without a proof, a tree that has grown passes unchecked. The
// error is an [i18n.Error] that says what contradicts last.
func (s Seal) Extends(last Seal, proof *Consistency) error {
	if s.Key != last.Key {
		return i18n.NewError("it is signed with another key")
	}
	p := cmp.Or(proof, &Consistency{})
	for _, t := range []struct {
		name     i18n.Text
		old, new tlog.Tree
		proof    Hashes
	}{
		{i18n.T("the log"), last.Log, s.Log, p.Log},
		{i18n.T("the register"), last.Register, s.Register, p.Register},
	} {
		switch {
		case t.new.N < t.old.N:
			return i18n.NewError("%v has shrunk from %d to %d", t.name, t.old.N, t.new.N)
		case t.old.N == 0, t.new.N > t.old.N && proof == nil:
		case tlog.CheckTree(t.proof.decode(), t.new.N, t.new.Hash, t.old.N, t.old.Hash) != nil:
			return i18n.NewError("%v was changed within its first %d entries", t.name, t.old.N)
		}
	}
	return nil
}
