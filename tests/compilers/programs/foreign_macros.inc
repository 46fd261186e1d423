// Defines the macros of Qt, Windows and X11 whose names could also be identifiers of PhantomDB.
//
// ../macro_names.py reads this list too. The list lacks min and max, because programs must define NOMINMAX on Windows.

// Qt
#define slots
#define signals public
#define emit
#define foreach(variable, container) for (variable : container)
#define forever for (;;)

// <windows.h>
#define cdecl
#define far
#define hyper long long
#define interface struct
#define near
#define pascal
#define small char
#define ABSOLUTE 1
#define CALLBACK
#define CONST const
#define DELETE 0x10000
#define DIFFERENCE 11
#define ERROR 0
#define FAR
#define IGNORE 0
#define IN
#define NEAR
#define OPAQUE 2
#define OPTIONAL
#define OUT
#define PURE = 0
#define RELATIVE 2
#define STRICT 1
#define THIS void
#define TRANSPARENT 1
#define VOID void
#define Yield()

// <X11/Xlib.h>
#define Above 0
#define Always 2
#define Below 1
#define Bool int
#define Complex 0
#define Convex 2
#define CurrentTime 0L
#define Expose 12
#define False 0
#define InputOnly 2
#define None 0L
#define Nonconvex 1
#define Opposite 4
#define Status int
#define Success 0
#define True 1
#define Unsorted 0
