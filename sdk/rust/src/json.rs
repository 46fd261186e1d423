//! Converts values to JSON. serde_json writes NaN and infinity as `null`, so they are refused first, with their path.

use std::fmt::Display;

use serde::ser::{self, Error as _, Serialize};
use serde_json::{Error, Result, Value};

pub(crate) fn to_value(value: impl Serialize) -> Result<Value> {
    value.serialize(Checker(None))?;
    serde_json::to_value(value)
}

/// One step of a path, linked to the steps before it.
struct Path<'a> {
    parent: Option<&'a Path<'a>>,
    step: &'a dyn Display,
}

impl Path<'_> {
    fn text(&self) -> String {
        self.parent.map_or_else(|| self.step.to_string(), |parent| format!("{}.{}", parent.text(), self.step))
    }
}

/// A serializer that writes nothing, and fails for a float that is not finite.
#[derive(Clone, Copy)]
struct Checker<'a>(Option<&'a Path<'a>>);

impl<'a> Checker<'a> {
    fn check(self, step: &dyn Display, value: &(impl Serialize + ?Sized)) -> Result<()> {
        value.serialize(Checker(Some(&Path { parent: self.0, step })))
    }

    fn parts(self, variant: Option<&'static str>) -> Result<Parts<'a>> {
        Ok(Parts { container: self, variant, index: 0, key: Value::Null })
    }
}

/// Checks the elements or members of one container. JSON nests those of an enum under the variant's name.
struct Parts<'a> {
    container: Checker<'a>,
    variant: Option<&'static str>,
    index: usize,
    key: Value,
}

impl Parts<'_> {
    fn member(&self, step: &dyn Display, value: &(impl Serialize + ?Sized)) -> Result<()> {
        match self.variant {
            Some(variant) => self.container.check(&format_args!("{variant}.{step}"), value),
            None => self.container.check(step, value),
        }
    }

    fn element(&mut self, value: &(impl Serialize + ?Sized)) -> Result<()> {
        self.index += 1;
        self.member(&(self.index - 1), value)
    }
}

macro_rules! accept {
    ($($method:ident($($argument:ty),*))*) => {
        $(fn $method(self, $(_: $argument),*) -> Result<()> { Ok(()) })*
    };
}

impl<'a> ser::Serializer for Checker<'a> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Parts<'a>;
    type SerializeTuple = Parts<'a>;
    type SerializeTupleStruct = Parts<'a>;
    type SerializeTupleVariant = Parts<'a>;
    type SerializeMap = Parts<'a>;
    type SerializeStruct = Parts<'a>;
    type SerializeStructVariant = Parts<'a>;

    accept! {
        serialize_i8(i8) serialize_i16(i16) serialize_i32(i32) serialize_i64(i64) serialize_i128(i128)
        serialize_u8(u8) serialize_u16(u16) serialize_u32(u32) serialize_u64(u64) serialize_u128(u128)
        serialize_bool(bool) serialize_char(char) serialize_str(&str) serialize_bytes(&[u8])
        serialize_none() serialize_unit() serialize_unit_struct(&'static str)
        serialize_unit_variant(&'static str, u32, &'static str)
    }

    fn serialize_f32(self, number: f32) -> Result<()> {
        self.serialize_f64(number.into())
    }

    fn serialize_f64(self, number: f64) -> Result<()> {
        if number.is_finite() {
            return Ok(());
        }
        let subject = self.0.map_or_else(|| "the value".into(), |path| format!("\"{}\"", path.text()));
        Err(Error::custom(format!("{subject} is {number}, which JSON cannot hold")))
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<()> {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, value: &T) -> Result<()> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<()> {
        self.check(&variant, value)
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Parts<'a>> {
        self.parts(None)
    }

    fn serialize_tuple(self, _: usize) -> Result<Parts<'a>> {
        self.parts(None)
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Parts<'a>> {
        self.parts(None)
    }

    fn serialize_tuple_variant(self, _: &'static str, _: u32, variant: &'static str, _: usize) -> Result<Parts<'a>> {
        self.parts(Some(variant))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Parts<'a>> {
        self.parts(None)
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Parts<'a>> {
        self.parts(None)
    }

    fn serialize_struct_variant(self, _: &'static str, _: u32, variant: &'static str, _: usize) -> Result<Parts<'a>> {
        self.parts(Some(variant))
    }
}

macro_rules! check_parts {
    ($($name:ident::$method:ident($($key:ident)?) with $check:ident),*) => {$(
        impl ser::$name for Parts<'_> {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($key: &'static str,)? value: &T) -> Result<()> {
                self.$check($(&$key,)? value)
            }

            fn end(self) -> Result<()> {
                Ok(())
            }
        }
    )*};
}

check_parts! {
    SerializeSeq::serialize_element() with element,
    SerializeTuple::serialize_element() with element,
    SerializeTupleStruct::serialize_field() with element,
    SerializeTupleVariant::serialize_field() with element,
    SerializeStruct::serialize_field(key) with member,
    SerializeStructVariant::serialize_field(key) with member
}

impl ser::SerializeMap for Parts<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.key = serde_json::to_value(key).unwrap_or_default(); // The conversion itself reports a bad key.
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        match &self.key {
            Value::String(text) => self.member(text, value),
            key => self.member(key, value),
        }
    }

    fn end(self) -> Result<()> {
        Ok(())
    }
}
