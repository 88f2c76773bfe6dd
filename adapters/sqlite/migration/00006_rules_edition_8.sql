-- Stops release 0.8.0 from writing, even if it is running, because it would decide commands by rules edition 7. That
-- release checks the version in each transaction, so recording this migration is enough.
-- Readers do not need this migration.

-- Removes the values of confidential cases from the search index, where the time of a search revealed them. The records
-- of attached files stay. The series of a confidential case ends in "M-", and that of its child adds digits, dots and
-- perhaps an "R". A confidential child of an ordinary case is known only by the mark in its summary.
DELETE FROM private
WHERE (district_id, case_id) IN (
        SELECT district_id, case_id FROM cases WHERE substr(rtrim(series, '0123456789.R'), -2) = 'M-'
        UNION
        SELECT district_id, case_id FROM summary WHERE substr(found, 1, 1) = '!')
    AND name >= '@find' AND name < '@finf' AND substr(name, 6, 1) IN ('>', '<', '=', '~', '^', '#');
