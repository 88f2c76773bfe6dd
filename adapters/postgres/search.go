package postgres

import (
	"context"

	"github.com/google/uuid"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// SearchAny implements [store.PrivateValues]. It needs one statement, except on Citus or if the texts together have
// limit matches.
func (s *Store) SearchAny(ctx context.Context, district string, texts []string, limit int) ([]uuid.UUID, error) {
	if s.isSharded { // Citus refuses a lateral join with an array
		return store.SearchEach(ctx, s.Search, district, texts, limit)
	}

	starts, ends := array{elem: oid.T_bytea}, array{elem: oid.T_bytea}
	for _, text := range texts {
		from, until := sqlstore.PrefixRange(text)
		starts.blob(from)
		ends.blob(until)
	}

	var ids []uuid.UUID
	if err := s.all(ctx, &ids, sqlSearchAny, sqlstore.DistrictID(district), starts.bytes(), ends.bytes(), limit); err != nil {
		return nil, err
	}
	// The statement limits values, of which one case can have several. Search reads on until it has limit cases.
	if len(ids) >= limit {
		return store.SearchEach(ctx, s.Search, district, texts, limit)
	}
	return store.Distinct(ids, limit), nil
}
