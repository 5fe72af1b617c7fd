-- The pandoc filter of man/generate: gives a guide the form of a manual page.

local stringify = pandoc.utils.stringify

-- Escapes code, so that it can be copied from the terminal. pandoc's own code fonts make groff warn.
local function literal(text)
    local escapes = { ["\\"] = "\\e", ["-"] = "\\-", ["'"] = "\\(aq", ['"'] = "\\(dq", ["~"] = "\\(ti" }
    return (text:gsub(".", escapes))
end

local function code(span)
    local words = pandoc.List()
    for word in span.text:gmatch("%S+") do
        if #words > 0 then words:insert(pandoc.Space()) end
        words:insert(pandoc.RawInline("man", "\\fB" .. literal(word) .. "\\fR"))
    end
    return words
end

local function code_block(block)
    -- The tests find only fenced examples.
    assert(#block.classes > 0, "an example needs a fence with a language: " .. block.text)
    local lines = ("\n" .. literal(block.text)):gsub("\n%.", "\n\\&.")
    return pandoc.RawBlock("man", '.IP "" 2\n.nf' .. lines .. "\n.fi")
end

local function link(element)
    local name, section = element.target:match("^([%w-]+)%.(%d)%.md")
    if name then
        element.content:extend({ pandoc.Space(), pandoc.Str("[" .. name .. "(" .. section .. ")]") })
    end
    return element.content
end

local function without_image(paragraph)
    if paragraph.content[1].t == "Image" then return {} end
end

-- A table is too wide for a terminal, so each row becomes a tagged paragraph.
local function table_as_list(element)
    local simple = pandoc.utils.to_simple_table(element)
    local items = pandoc.List()
    for _, row in ipairs(simple.rows) do
        local text = pandoc.List()
        for column = 2, #row do
            local cell = pandoc.utils.blocks_to_inlines(row[column])
            if #cell > 0 then
                if #text > 0 then text:insert(pandoc.RawInline("man", "\n.br\n")) end
                if #row > 2 then text:extend({ pandoc.Str(stringify(simple.headers[column]) .. ":"), pandoc.Space() }) end
                text:extend(cell)
            end
        end
        items:insert({ pandoc.utils.blocks_to_inlines(row[1]), { { pandoc.Plain(text) } } })
    end
    return pandoc.DefinitionList(items)
end

-- The title becomes the section NAME, and the other headings move up a level.
local function sections(document)
    local blocks = pandoc.List()
    for _, block in ipairs(document.blocks) do
        if block.t ~= "Header" then
            blocks:insert(block)
        elseif block.level == 1 then
            local summary = stringify(document.meta.name) .. " \\-\n" .. stringify(block)
            blocks:insert(pandoc.RawBlock("man", ".SH NAME\n" .. summary .. "\n.SH DESCRIPTION"))
        elseif block.level == 2 then
            blocks:insert(pandoc.RawBlock("man", ".SH " .. stringify(block):upper()))
        else
            blocks:insert(pandoc.RawBlock("man", ".SS " .. literal(stringify(block))))
        end
    end
    return pandoc.Pandoc(blocks)
end

return {
    { Pandoc = sections, Table = table_as_list, Para = without_image },
    { Code = code, CodeBlock = code_block, Link = link },
}
