const { Sequelize, DataTypes } = require('sequelize-' + process.env.VERSION)

const sequelize = new Sequelize(process.env.DATABASE_URL, { logging: false })
const Order = sequelize.define('order', { key: { type: DataTypes.TEXT, unique: true } }, { timestamps: false })

exports.execute = (key) => sequelize.transaction((transaction) => Order.findCreateFind({ where: { key }, transaction }))
