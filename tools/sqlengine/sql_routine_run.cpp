// Instantiates what runs routines and triggers.
#include <phantomdb/sql/routine/frame_cursors.ipp>
#include <phantomdb/sql/routine/frame_errors.ipp>
#include <phantomdb/sql/routine/frame_queries.ipp>
#include <phantomdb/sql/routine/frame_steps.ipp>
#include <phantomdb/sql/routine/frame_values.ipp>
#include <phantomdb/sql/routine/invoke.ipp>
#include <phantomdb/sql/routine/row_by_row.ipp>
#include <phantomdb/sql/routine/triggers.ipp>
