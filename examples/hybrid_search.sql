-- Searches the lines of a text file by their words and by their meaning together, as hybrid_search.cpp does.
--
--     psql -v model=MODEL_FOLDER -v question=QUESTION -f hybrid_search.sql < TEXT_FILE

create extension vector;
select phantom.load_model('minilm', :'model');
create function embed(text) returns vector(384) language onnx immutable as 'minilm';

create table passages (
    id int generated always as identity primary key,
    body text not null,
    embedding vector(384) generated always as (embed(body)) stored
);
create index by_words on passages using bm25 (body) with (text_config = 'english');
create index by_meaning on passages using hnsw (embedding vector_cosine_ops);
\copy passages (body) from pstdin

-- Reciprocal rank fusion needs no common scale for the two kinds of score.
with by_words as (
    select body, body <@> :'question' as score from passages order by score limit 20
), by_meaning as (
    select body, embedding <=> embed(:'question') as distance from passages order by distance limit 20
), ranks as (
    select body, row_number() over (order by score) as rank from by_words where score < 0
    union all
    select body, row_number() over (order by distance) from by_meaning
)
select body from ranks group by body order by sum(1.0 / (60 + rank)) desc, body limit 3;
