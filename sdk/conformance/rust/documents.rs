//! Makes the calls of the `documents` operation.

use std::collections::BTreeMap;

use phantomdb::{Collection, DocumentOptions, IdType, Result, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::{Value, from_value, json};

use crate::Request;

/// A document in which objects such as `{"#decimal": "1.10"}` have become the values that they stand for.
#[derive(Deserialize, Serialize)]
#[serde(from = "Value", untagged)]
pub enum Typed {
    Float(f64),
    Instant(Timestamp),
    Array(Vec<Typed>),
    Object(BTreeMap<String, Typed>),
    Plain(Value),
}

impl From<Value> for Typed {
    fn from(value: Value) -> Self {
        match value {
            Value::Array(elements) => Self::Array(elements.into_iter().map(Self::from).collect()),
            Value::Object(members) => match members.iter().next().map(|(tag, text)| (tag.as_str(), text.as_str())) {
                Some(("#instant", text)) => Self::Instant(from_value(json!(text)).expect("an instant")),
                Some(("#decimal", Some(text))) => Self::Plain(Value::Number(text.parse().expect("a decimal"))),
                Some(("#float", Some(text))) => Self::Float(text.parse().expect("a float")),
                Some(("#uuid", text)) => Self::Plain(json!(text)),
                _ => Self::Object(members.into_iter().map(|(key, member)| (key, member.into())).collect()),
            },
            _ => Self::Plain(value),
        }
    }
}

pub async fn documents(request: &Request, collection: Collection<'_, Typed>) -> Result<Value> {
    let argument = |index: usize| Typed::from(request.arguments[index].clone());
    let first = json!(argument(0));
    let options = || request.options.clone().into_iter().try_fold(DocumentOptions::new(), add_option);
    Ok(match request.documents.as_str() {
        "create" => {
            let id_type = match request.options.get("id_type").and_then(Value::as_str) {
                Some("bigint") => IdType::Bigint,
                Some("uuid") => IdType::Uuid,
                _ => IdType::default(),
            };
            collection.create(id_type).await?.into()
        }
        "create_index" => {
            let keys = Vec::<(&str, i8)>::deserialize(&first)?;
            if request.options.contains_key("unique") {
                collection.create_unique_index(&keys).await?.into()
            } else {
                collection.create_index(&keys).await?.into()
            }
        }
        "insert" => collection.insert(&argument(0)).await?,
        "insert_many" => collection.insert_many(&Vec::deserialize(&request.arguments[0])?).await?.into(),
        "get" => json!(collection.get(first).await?),
        "find" => json!(collection.find(first, options()?).await?),
        "find_one" => json!(collection.find_one(first, options()?).await?),
        "update" => collection.update(first, argument(1), options()?).await?.into(),
        "update_one" => json!(collection.update_one(first, argument(1), options()?).await?),
        "delete" => collection.delete(first).await?.into(),
        "delete_one" => json!(collection.delete_one(first, options()?).await?),
        "count" => collection.count(first).await?.into(),
        "distinct" => Value::Array(collection.distinct(&from_value::<String>(first)?, json!(argument(1))).await?),
        _ => Value::Array(collection.aggregate(first).await?),
    })
}

fn add_option(options: DocumentOptions, (name, value): (String, Value)) -> Result<DocumentOptions> {
    Ok(match name.as_str() {
        "sort" => from_value::<Vec<(String, i8)>>(value)?.iter().fold(options, |all, (path, way)| all.sort(path, *way)),
        "fields" => options.fields(value),
        "skip" => options.skip(from_value(value)?),
        "limit" => options.limit(from_value(value)?),
        "upsert" => options.upsert(),
        "array_filters" => options.array_filters(value),
        _ => options.give_before(),
    })
}
