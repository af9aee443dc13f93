-- One row for each execution. The key is only evidence: it is not unique here, because preventing duplicates is the library's task.
CREATE TABLE orders (
    id       bigserial PRIMARY KEY,
    idem_key text NOT NULL,
    item     text NOT NULL,
    quantity int  NOT NULL
);
