-- Almost every move changes the unit of a case. With an index on that column, each update of a case had to
-- write to all its indexes. The work of a unit is now listed from the summaries.

-- +goose Up
drop index motcua.cases_unit;

insert into motcua.compatibility (version, oldest) values (4, 3);
