package command

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// applicantsCommandID converts a command ID chosen by an applicant into the ID that is stored in the journal. The
// result depends on the applicant, so two applicants who choose the same ID do not collide. It is an HMAC under the
// district's secret, so that the journal does not reveal who the applicant is.
func (x executor) applicantsCommandID(ctx context.Context, id string) (uuid.UUID, error) {
	secret, err := x.Secret(ctx, x.Within)
	if err != nil {
		return uuid.Nil, errmap.NotFound(err, errmap.NoDistrict(x.Within))
	}

	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "command %q %q", x.Person(), id)
	return record.ParseID(hex.EncodeToString(mac.Sum(nil))), nil
}
